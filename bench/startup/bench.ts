import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { FrameworkProcesses } from '../compare/stack.ts';
import { memoryMibOf } from '../measure/child.ts';
import { runLoadGeneratorProgram } from '../measure/load.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { median } from '../measure/rounds.ts';
import { withTopology } from '../measure/topology.ts';
import { type FirstStart, measureFirstStart } from './first-start.ts';

const runs = Number(process.env.HOLDFAST_BENCH_ROUNDS ?? 7);
/** An installed checkout of the release to compare with. */
const released = process.env.BASELINE;

interface Run {
  readonly readyMs: number;
  /** The memory use of each instance, in MiB. */
  readonly memory: ReadonlyMap<string, number>;
}

/**
 * Measures `npm start` of the whole default topology, from its launch until it reports that all services are
 * ready.
 */
export async function benchStartup(): Promise<void> {
  const bare = await bareNodeMib();
  const plain = await measurePlain();
  const [first, firstOfReleased] = await measureFirstStarts();
  const ratios: number[] = [];
  const all: Run[] = [];
  for (let run = 1; run <= runs; run++) {
    const each = await startOnce();
    all.push(each);
    if (released !== undefined) ratios.push(each.readyMs / (await startOnce(released)).readyMs);
    console.log(`run ${run}: ready after ${each.readyMs.toFixed(0)} ms`);
  }
  write(all, bare, plain, median(ratios), firstStartLines(first, firstOfReleased));
}

/** The release runs between two runs of this checkout, so that a drift in the machine's speed cancels out. */
async function measureFirstStarts(): Promise<[own: FirstStart, ofReleased?: FirstStart]> {
  const before = await measureFirstStart();
  if (released === undefined) return [before];

  const ofReleased = [await measureFirstStart(released), await measureFirstStart(released)];
  const after = await measureFirstStart();
  return [meanOf([before, after]), meanOf(ofReleased)];
}

function meanOf(starts: readonly FirstStart[]): FirstStart {
  const mean = (figure: keyof FirstStart): number =>
    starts.reduce((sum, start) => sum + start[figure], 0) / starts.length;
  return { peakMib: mean('peakMib'), startCpuMs: mean('startCpuMs') };
}

function startOnce(root?: string): Promise<Run> {
  return withTopology(({ pid, readyMs, holdfast }) => {
    const processes = JSON.parse(holdfast('ps', '--json')) as { instance: string; pid: number }[];
    const all = [...processes, { instance: 'up itself', pid }];
    return { readyMs, memory: new Map(all.map((each) => [each.instance, memoryMibOf(each.pid)])) };
  }, root);
}

type Plain = Record<'holdfast' | 'fastify', { readonly cpuMs: number; readonly mib: number }>;

async function measurePlain(): Promise<Plain> {
  await using stack = await FrameworkProcesses.start('holdfast', 0);
  const env = { ...stack.env, NODE_COMPILE_CACHE: path.resolve(import.meta.dirname, '../../.cache/bench') };
  const start = (name: string): Promise<Plain['holdfast']> =>
    runLoadGeneratorProgram(
      process.execPath,
      [path.join(import.meta.dirname, 'plain.ts'), name],
      undefined,
      env,
    );
  const samples: Plain[] = [];
  for (let run = 0; run < 8; run++)
    samples.push({ holdfast: await start('holdfast'), fastify: await start('fastify') });
  const of = (name: keyof Plain): Plain['holdfast'] => ({
    cpuMs: median(samples.slice(1).map((sample) => sample[name].cpuMs)),
    mib: median(samples.slice(1).map((sample) => sample[name].mib)),
  });
  return { holdfast: of('holdfast'), fastify: of('fastify') };
}

async function bareNodeMib(): Promise<number> {
  const child = spawn(process.execPath, ['-e', 'console.log(1); setInterval(() => {}, 1000)'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  await once(child.stdout as NodeJS.ReadableStream, 'data');
  const mib = memoryMibOf(child.pid as number);
  child.kill('SIGKILL');
  await once(child, 'exit');
  return mib;
}

function firstStartLines(
  { peakMib, startCpuMs }: FirstStart,
  ofReleased: FirstStart | undefined,
): string[] {
  const beside = (value: number, other: number | undefined): string =>
    other === undefined
      ? value.toFixed(0)
      : `${value.toFixed(0)}; 0.7.0: ${other.toFixed(0)}; ratio ${(value / other).toFixed(2)}`;
  return [
    formatFigure('peak memory in MiB', beside(peakMib, ofReleased?.peakMib)),
    formatFigure('CPU until ready in ms', beside(startCpuMs, ofReleased?.startCpuMs)),
    '',
    'Starts without a build or a compile cache. Memory is the sum of PSS, sampled until 30 s after all are',
    'ready. Beside a release, each figure is the mean of two starts.',
  ];
}

function write(
  all: readonly Run[],
  bare: number,
  { holdfast, fastify }: Plain,
  ofReleased: number,
  firstStart: string[],
): void {
  const readyMs = all.map((run) => run.readyMs);
  const middle = median(readyMs);
  const instances = [...(all[0] as Run).memory.keys()];
  const memory = instances.map((instance) => ({
    instance,
    mib: median(all.map((run) => run.memory.get(instance) ?? Number.NaN)),
  }));
  const ratioLine = (text: string, ratio: number): string => formatFigure(text, ratio.toFixed(2));
  writeBenchmarkReport('startup', [
    { title: 'The first start', lines: firstStart },
    {
      title: 'From `npm start` to all ready',
      lines: [
        `${instances.length - 1} processes: median ${middle.toFixed(0)} ms, ` +
          `least ${Math.min(...readyMs).toFixed(0)} ms, most ${Math.max(...readyMs).toFixed(0)} ms.`,
      ],
    },
    {
      title: 'Resident memory when ready',
      lines: [
        '| | MiB |',
        '|---|---:|',
        ...memory.map(({ instance, mib }) => `| ${instance} | ${mib.toFixed(0)} |`),
        `| bare Node | ${bare.toFixed(0)} |`,
      ],
    },
    {
      title: 'Summary',
      lines: [
        ...(released === undefined
          ? []
          : [`- time until all are ready / that of 0.7.0: ${ofReleased.toFixed(2)}`]),
        ratioLine('CPU to start a plain service / bare Fastify', holdfast.cpuMs / fastify.cpuMs),
        ratioLine('idle memory of a plain service / bare Node', holdfast.mib / bare),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- startup`. The default topology at its own ports, a new data folder each time,',
        `one run not counted, ${runs} counted. Time from the start of the \`start\` script,`,
        'with its build up to date, to the line of',
        '`up` that says all are ready. Memory is VmRSS, shared pages of the Node binary included, medians.',
        'The plain service has one route, registers and exports telemetry; it and Fastify start from a warm',
        'compile cache. `BASELINE` names an installed checkout of 0.7.0, started in turn.',
      ],
    },
  ]);
}
