import { basename, join } from 'node:path';
import { expect, inject, it, onTestFinished } from 'vitest';
import { limits } from '../limits.ts';
import { ageingWorkloads } from '../testing/ageing-workloads.ts';
import { countRows, measureFiles, measureProcess } from '../testing/footprint.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

// Ages each system: every round uses it, and then restarts or kills each of its instances. The platform's
// servers keep running. No figure may be much higher in the last third of the rounds than in the middle one,
// where steady growth would make it half as high again. A third must span the 16 starts after which a journal
// is compacted.
const rounds = Number(process.env.AGEING_ROUNDS ?? (inject('isFull') ? 240 : 48));
const third = Math.floor(rounds / 3);
const growthMax = 1.2;
const patiently = { timeout: 120_000, interval: 500 };

/** What a figure may grow by besides `growthMax`, by its unit. */
const noise = { MiB: 4, files: 4, descriptors: 8, 'ms of CPU': 200, rows: 3 };

/** Figures whose bound is further away than a soak can go. docs/operating/sizing.md states each. */
const boundedElsewhere = [
  'authen.sqlite changes, rows',
  'authen.sqlite holdfast_events, rows',
  'authen.sqlite holdfast_idempotency, rows',
  'authen.sqlite sign_in_attempts, rows',
  'booking.sqlite erased_users, rows',
  'booking.sqlite holdfast_event_receipts, rows',
  'chat.sqlite changed_users, rows',
  'gateway.sqlite gateway_revocations, rows',
];

const isLog = ({ path }) => path.startsWith('logs/');
const isTelemetry = ({ path }) => path.includes('collector');
const isDatabase = ({ path }) => /\.(sqlite|db)$/.test(path);

function measure(folder, rows, upPid) {
  const files = measureFiles(folder.data);
  const state = files.filter((file) => !isLog(file) && !isTelemetry(file));
  const figures = [
    ['data', 'MiB', state.reduce((sum, { bytes }) => sum + bytes, 0) / 2 ** 20],
    ['data', 'files', state.length],
    ['logs', 'files', files.filter(isLog).length],
    ['telemetry', 'files', files.filter(isTelemetry).length],
  ];
  for (const { bytes } of files.filter(isLog)) expect(bytes).toBeLessThan(1.1 * limits.logFileBytesMax);

  for (const { instance, role, pid } of [...rows, { instance: 'up', pid: upPid }]) {
    const { memoryMiB, descriptors, cpuMs } = measureProcess(pid);
    figures.push([instance, 'MiB', memoryMiB], [instance, 'descriptors', descriptors]);
    // The instance has just started. Unlike the time that it took, its CPU does not depend on other load.
    if (role === 'service') figures.push([instance, 'ms of CPU', cpuMs]);
  }
  for (const { path } of state.filter(isDatabase)) {
    for (const [table, count] of countRows(join(folder.data, path))) {
      figures.push([`${basename(path)} ${table}`, 'rows', count]);
    }
  }
  return figures;
}

/** Restarts or kills every instance, and resolves to all processes once they are ready again. */
async function replaceInstances(folder, before, command) {
  const instances = before.filter(({ role }) => role === 'service');
  await folder.output(command, ...instances.map(({ instance }) => instance));

  let rows = before;
  const isReplaced = ({ state, pid }) => state === 'ready' && instances.every((old) => old.pid !== pid);
  await expect
    .poll(async () => {
      rows = await folder.rows();
      return rows.filter((row) => !isReplaced(row));
    }, patiently)
    .toEqual([]);
  return rows;
}

it.each(Object.keys(ageingWorkloads))(
  `%s levels off in ${rounds} rounds`,
  { timeout: 7_200_000 },
  async (name) => {
    const folder = new TestFolder(systemConfigText(name, 'collector: { port: 0 }, console: false,'));
    onTestFinished(() => folder.close());
    const up = await folder.up();
    let rows = await folder.rows();
    const urlOf = (service) => `http://127.0.0.1:${rows.find((row) => row.service === service).port}`;

    const histories = new Map();
    for (let round = 0; round < rounds; round++) {
      // The replicas may still be electing a leader, and callers finding the new instances.
      let attempts = 0;
      const use = () => ageingWorkloads[name](urlOf, `round${round}try${attempts++}`);
      await expect.poll(use, patiently).toBeUndefined();
      rows = await replaceInstances(folder, rows, round % 2 === 0 ? 'restart' : 'kill');

      for (const [subject, unit, value] of measure(folder, rows, up.child.pid)) {
        const figure = `${subject}, ${unit}`;
        if (!histories.has(figure)) histories.set(figure, { unit, values: Array(rounds).fill(0) });
        histories.get(figure).values[round] = value;
      }
    }

    const growing = [];
    for (const [figure, { unit, values }] of histories) {
      const middle = Math.max(...values.slice(-2 * third, -third));
      const last = Math.max(...values.slice(-third));
      const line = `${figure}: ${Math.round(middle)}, then ${Math.round(last)}`;
      if (unit !== 'rows' || last > middle) process.stdout.write(`${name}: ${line}\n`);
      if (last > growthMax * middle + noise[unit] && !boundedElsewhere.includes(figure)) growing.push(line);
    }
    expect(growing).toEqual([]);
  },
);
