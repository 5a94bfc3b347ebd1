import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { freePort } from 'holdfast/service/testing';
import { printedLinkIn } from '../../systems/barbershop/testing/served-shop.ts';
import { setUpOwner } from '../../systems/barbershop/testing/transfer/served.ts';
import { formatFigure, writeBenchmarkReport } from '../measure/report.ts';
import { residentMib } from './memory.ts';

/** V8 returns the memory of the start only after up to 150 s. */
const idleMs = 180_000;

/** Measures an idle shop's memory, and that under the installed checkout in `BASELINE`, if there is one. */
export async function benchIdleBarbershop(): Promise<void> {
  const roots = [path.resolve(import.meta.dirname, '../..'), process.env.BASELINE ?? []].flat();

  await using cleanup = new AsyncDisposableStack();
  const shops: ChildProcess[] = [];
  for (const root of roots) {
    const data = cleanup.use(mkdtempDisposableSync(path.join(tmpdir(), 'holdfast-idle-'))).path;
    const first = await serve(root, data, cleanup);
    await setUpOwner(first.url, printedLinkIn(first.lines));
    await stop(first.child);
    shops.push((await serve(root, data, cleanup)).child);
  }

  await setTimeout(idleMs);
  const figures = shops.map((shop, index) =>
    formatFigure(index === 0 ? 'idle memory' : 'that of BASELINE', `${Math.round(residentMib(shop))} MiB`),
  );
  const method = [
    '`npm run bench -- barbershop-idle` sets up a shop on SQLite.',
    `Memory is the resident size of \`holdfast serve barbershop\`, ${idleMs / 1_000} s after a restart.`,
  ];
  writeBenchmarkReport('barbershop-idle', [
    { title: 'Results', lines: figures },
    { title: 'Method', lines: method },
  ]);
}

async function serve(root: string, data: string, cleanup: AsyncDisposableStack) {
  const port = await freePort();
  const child = spawn(process.execPath, ['src/cli/bin.mjs', '--data', data, 'serve', 'barbershop'], {
    cwd: root,
    env: { ...process.env, HOST: '127.0.0.1', PORT: `${port}` },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  cleanup.adopt(child, stop);

  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    lines.push(line);
    if (line.includes('listening')) return { child, lines, url: `http://127.0.0.1:${port}` };
  }
  throw new Error(`The shop in ${root} ended before it was ready:\n${lines.join('\n')}`);
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.kill()) await once(child, 'exit');
}
