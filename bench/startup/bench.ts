import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { memoryMibOf } from '../measure/child.ts';
import { report, target } from '../measure/report.ts';
import { median } from '../measure/rounds.ts';
import { withTopology } from '../measure/topology.ts';

const runs = 7;

interface Run {
  readonly readyMs: number;
  /** MiB by instance. */
  readonly memory: ReadonlyMap<string, number>;
}

/** `holdfast up` of the whole default topology, from its start to the line that says all is ready. */
export async function benchStartup(): Promise<void> {
  const bare = await bareNodeMib();
  await startOnce();
  const all: Run[] = [];
  for (let run = 1; run <= runs; run++) {
    const each = await startOnce();
    all.push(each);
    console.log(`run ${run}: ready after ${each.readyMs.toFixed(0)} ms`);
  }
  write(all, bare);
}

function startOnce(): Promise<Run> {
  return withTopology(({ pid, readyMs, holdfast }) => {
    const processes = JSON.parse(holdfast('ps', '--json')) as { instance: string; pid: number }[];
    const all = [...processes, { instance: 'up itself', pid }];
    return { readyMs, memory: new Map(all.map((each) => [each.instance, memoryMibOf(each.pid)])) };
  });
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

function write(all: readonly Run[], bare: number): void {
  const readyMs = all.map((run) => run.readyMs);
  const middle = median(readyMs);
  const instances = [...(all[0] as Run).memory.keys()];
  const memory = instances.map((instance) => ({
    instance,
    mib: median(all.map((run) => run.memory.get(instance) ?? Number.NaN)),
  }));
  const services = memory.filter(({ instance }) => instance !== 'up itself');
  const largest = Math.max(...services.map(({ mib }) => mib));
  report('startup', [
    {
      title: 'From `holdfast up` to all ready',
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
      title: 'Targets',
      lines: [
        target('all ready in 12 s once installed', middle <= 12_000, `${(middle / 1_000).toFixed(1)} s`),
        target('a service at most 90 MiB', largest <= 90, `${largest.toFixed(0)} MiB at most`),
      ],
    },
    {
      title: 'Method',
      lines: [
        '`npm run bench -- startup`. The default topology at its own ports, a new data folder each time,',
        `one run not counted, ${runs} counted. Time from the start of the command's process to the line of`,
        '`up` that says all are ready. Memory is VmRSS, shared pages of the Node binary included, medians.',
      ],
    },
  ]);
}
