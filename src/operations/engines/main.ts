// Runs one PostgreSQL, Redis or etcd node for `holdfast up --engines`: writes its configuration, starts its
// program, and reports whether it is in service. This process leads the program's process group, and exits
// when the program does.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { basename, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { must } from '../../foundation/std/index.ts';
import { databaseEnginesFolder, databaseNodeName, readDatabaseClusterLayout } from './layout.ts';
import { limits } from './limits.ts';
import type { DatabaseNodeRunnerConfig } from './node.ts';

const order = JSON.parse(must(process.argv[2], 'an order')) as DatabaseNodeRunnerConfig;
const { owner, prefix } = order.account;
const folder = join(databaseEnginesFolder(order.dataFolder), databaseNodeName(order.engine, order.index));
const kinds = {
  etcd: async () => (await import('./etcd.ts')).etcdNodeSpec,
  postgres: async () => (await import('./postgres.ts')).postgresNodeSpec,
  redis: async () => (await import('./redis.ts')).redisNodeSpec,
};
const describe = await kinds[order.engine]();
const node = await describe(order, readDatabaseClusterLayout(order.dataFolder), folder);

mkdirSync(folder, { recursive: true, mode: 0o700 });
for (const name of Object.keys(node.files)) rmSync(join(folder, name), { force: true });
for (const [name, text] of Object.entries({ ...node.files, ...node.initialFiles })) {
  if (!existsSync(join(folder, name))) writeFileSync(join(folder, name), text, { flag: 'wx', flush: true });
}
if (owner !== undefined || (prefix.length > 0 && statSync(folder).uid !== 0)) {
  spawnSync('chown', ['-hR', `${owner?.uid ?? 0}:${owner?.gid ?? 0}`, folder], { stdio: 'inherit' });
}

// The environment is not inherited, because the user's PG* and PATRONI_* variables would override the
// configuration.
const options = { ...owner, cwd: folder, env: { PATH: process.env.PATH, HOME: folder } };
if (node.cleanUp !== undefined) {
  const [script, ...args] = node.cleanUp;
  // The shell runs the clean-up when its stdin closes, which happens however this process exits.
  const shell = ['-c', `read -r _; ${script}`, 'sh', ...args];
  spawn('/bin/sh', shell, { ...options, detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
}
const [file = '', ...args] = [...prefix, ...node.command];
const program = spawn(file, args, { ...options, stdio: ['ignore', 'ignore', 'inherit'] });

let isStopping = false;
program.on('exit', (code, signal) => {
  if (isStopping) process.exit(0);
  process.stderr.write(`${basename(node.command[0] ?? '')} has exited. See ${join(folder, node.log)}\n`);
  process.exit(code ?? 128 + constants.signals[signal ?? 'SIGKILL']);
});
for (const event of ['SIGTERM', 'SIGINT', 'SIGHUP', 'disconnect']) process.on(event, () => void stop());
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
if (process.connected === false) void stop();

let role: string | undefined;
for (;;) {
  const found = await node.check().catch(() => undefined);
  if (isStopping) break;
  if (found !== role) {
    if (found !== undefined)
      process.stdout.write(order.engine === 'etcd' ? 'In service.\n' : `In service as a ${found}.\n`);
    report(found === undefined ? 'starting' : 'ready');
  }
  role = found;
  await setTimeout(role === undefined ? limits.startingPeriodMs : limits.checkPeriodMs);
}

function report(state: 'starting' | 'ready' | 'draining'): void {
  if (process.connected) process.send?.({ type: 'state', state }, () => {});
}

async function stop(): Promise<void> {
  if (isStopping) return;
  isStopping = true;
  report('draining');
  program.kill('SIGTERM');
  while (!node.isDown?.()) await setTimeout(limits.startingPeriodMs);
  await setTimeout(limits.releaseWaitMs);
  program.kill('SIGKILL');
}
