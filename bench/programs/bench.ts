import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  installThirdPartyLibraries,
  thirdPartyLibrariesFolder,
} from '../../simulations/programs/matrix.ts';
import { writeBenchmarkReport } from '../measure/report.ts';

const requestCount = 20;
const holdfast = join(import.meta.dirname, '../../src/cli/bin.mjs');

/** How long `holdfast simulate` takes to explore a recording against a NestJS and TypeORM program. */
export async function benchProgramSimulation(): Promise<void> {
  installThirdPartyLibraries('some');
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  writeFileSync(join(folder, 'wallet.har'), JSON.stringify({ log: { entries: recordedEntries() } }));

  const flags = [
    '--program',
    join(thirdPartyLibrariesFolder, 'nest-typeorm.mjs'),
    '--requests',
    'wallet.har',
  ];
  const startMs = performance.now();
  const child = spawn(process.execPath, [holdfast, 'simulate', ...flags, '--seeds', '0', '--json'], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let peakMiB = 0;
  const sampler = setInterval(() => {
    peakMiB = Math.max(peakMiB, residentMiB(child.pid));
  }, 500);
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  const elapsedS = (performance.now() - startMs) / 1_000;
  clearInterval(sampler);
  rmSync(folder, { recursive: true });
  if (code !== 0) throw new Error(`The correct program did not pass: ${output}`);

  const { reached, trials } = JSON.parse(output).exploration;
  const row = [requestCount, reached.length, trials, elapsedS.toFixed(0), peakMiB.toFixed(0)];
  const table = [
    '| requests | operations | trials | s | peak MiB |',
    '|---:|---:|---:|---:|---:|',
    `| ${row.join(' | ')} |`,
  ];
  writeBenchmarkReport('programs', [
    { title: 'A recording against NestJS and TypeORM', lines: table },
    { title: 'Method', lines: method },
  ]);
}

function recordedEntries(): object[] {
  const json = (value?: object): object => ({ mimeType: 'application/json', text: JSON.stringify(value) });
  const rounds = Array.from({ length: requestCount / 5 }, (_, round) => {
    const id = crypto.randomUUID();
    const entry = (method: string, path: string, body?: object): object => ({
      request: { method, url: `http://wallet.invalid/transfers${path}`, postData: body && json(body) },
      response: { status: 200, content: json({ id }) },
    });
    return [
      entry('POST', '', { amount: 10 + round }),
      entry('GET', `/${id}`),
      entry('PATCH', `/${id}`, { note: `Rent ${round}` }),
      entry('GET', ''),
      entry('DELETE', `/${id}`),
    ];
  });
  return rounds.flat();
}

/** The memory of a process and all its descendants. */
function residentMiB(root: number | undefined): number {
  const { stdout } = spawnSync('ps', ['-eo', 'pid=,ppid=,rss='], { encoding: 'utf8' });
  const rows = stdout.split('\n').map((line) => line.trim().split(/ +/).map(Number));
  const family = new Set(rows.filter(([pid]) => pid === root));
  for (const [pid] of family) {
    for (const row of rows.filter(([, parent]) => parent === pid)) family.add(row);
  }
  return [...family].reduce((sum, [, , kiB = 0]) => sum + kiB / 1_024, 0);
}

const method = [
  '`npm run bench -- programs`. The command explores the corrected wallet of the library matrix, without',
  'random seeds. The time includes starting a private PostgreSQL server. Memory is the sum over the command,',
  "its workers and the server, sampled twice a second, and counts the server's shared pages repeatedly.",
];
