import { execFile, spawn } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { chooseDatabaseOsAccount, type DatabaseOsAccount } from './account.ts';
import { findProgram } from './find-program.ts';

/** A throwaway server that listens only on a Unix socket in a folder of its own. */
export interface TemporaryDatabaseServer {
  /** A URL for PostgreSQL, and the socket's path for Redis. */
  readonly address: string;
  stop(): Promise<void>;
}

/**
 * Stops the server and removes its folder when standard input closes, so also if its owner is killed. The
 * path is relative, so that it still leads to the real folder after a simulation has sealed its files.
 */
const supervisor = `signal=$1; shift; exec 3<&0
  "$@" & server=$!
  (read -r _ <&3; kill -"$signal" $server) >/dev/null 2>&1 &
  wait $server; rm -rf "../$0"`;

const postgresSettings = [
  'listen_addresses=',
  'fsync=off',
  'full_page_writes=off',
  'autovacuum=off',
  'jit=off',
  'shared_buffers=32MB',
  'max_connections=500',
  'timezone=UTC',
  'log_min_messages=log',
];

const durableSettings = ['fsync=on', 'full_page_writes=on', 'autovacuum=on'];

/** Creates a temporary folder with a short path, because a Unix socket's path has at most 103 bytes. */
const makeFolder = (name: string): string =>
  mkdtempSync(join(tmpdir().length < 60 ? tmpdir() : '/tmp', `holdfast-${name}-`));

const environment = (): NodeJS.ProcessEnv => ({ PATH: process.env.PATH, LC_ALL: 'C' });

interface PrivatePostgresOptions {
  /** The folder in which the data is durable, and outlives the server. */
  readonly keptIn?: string | undefined;
  /** Whether this process may end while the server runs. The server then ends too. */
  readonly isUnreferenced?: boolean | undefined;
}

export const socketUrlOf = (folder: string): string =>
  `postgres://postgres@${encodeURIComponent(folder)}:5432/postgres?sslmode=disable`;

/** Resolves to undefined if PostgreSQL is not installed. */
export async function startTemporaryPostgres({
  keptIn,
  isUnreferenced,
}: PrivatePostgresOptions = {}): Promise<TemporaryDatabaseServer | undefined> {
  const initdb = findProgram('initdb', process.env.PATH ?? '');
  if (initdb === undefined) return undefined;

  const folder = makeFolder('postgres');
  try {
    const account = chooseDatabaseOsAccount([initdb, dirname(folder), dirname(keptIn ?? folder)]);
    if (account.owner !== undefined) chownSync(folder, account.owner.uid, account.owner.gid);

    const data = keptIn ?? join(folder, 'data');
    if (!existsSync(data)) await createCluster(initdb, data, account, keptIn !== undefined);

    const settings = [...postgresSettings, ...(keptIn === undefined ? [] : durableSettings)];
    const command = [
      join(dirname(realpathSync(initdb)), 'postgres'),
      ...['-D', keptIn ?? 'data', '-k', folder],
      ...settings.flatMap((setting) => ['-c', setting]),
    ];
    // SIGINT is PostgreSQL's fast shutdown, and SIGQUIT its immediate one.
    const stop = await supervise(folder, keptIn ? 'INT' : 'QUIT', command, account, isUnreferenced);
    return { address: socketUrlOf(folder), stop };
  } catch (cause) {
    rmSync(folder, { recursive: true, force: true });
    const text = `A private PostgreSQL server cannot be started: ${describeError(cause)}`;
    const remedy = keptIn
      ? `Set DATABASE_URL, or to start empty, delete ${dirname(keptIn)}.`
      : 'Name a server with --postgres.';
    throw new HoldfastError('failed_precondition', `${text}\n${remedy}`, { cause });
  }
}

/** The cluster gets its name last, so that an interrupted `initdb` leaves none. */
async function createCluster(
  initdb: string,
  data: string,
  { owner, prefix }: DatabaseOsAccount,
  isDurable: boolean,
): Promise<void> {
  const draft = `${data}.new`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { mode: 0o700 });
  if (owner !== undefined) chownSync(draft, owner.uid, owner.gid);

  const locale = process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8';
  const flags = ['-D', draft, '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale', locale];
  const [program = '', ...args] = [...prefix, initdb, ...flags, ...(isDurable ? [] : ['--no-sync'])];
  await promisify(execFile)(program, args, { ...owner, cwd: draft, env: environment() });
  renameSync(draft, data);
}

/** Resolves to undefined if Redis is not installed. */
export async function startTemporaryRedis(): Promise<TemporaryDatabaseServer | undefined> {
  const path = process.env.PATH ?? '';
  const server = findProgram('redis-server', path) ?? findProgram('valkey-server', path);
  if (server === undefined) return undefined;

  const folder = makeFolder('redis');
  const address = join(folder, 'socket');
  // Hashes keep Redis's compact list encoding, which preserves the order of their fields.
  const flags = [
    '--port',
    '0',
    '--unixsocket',
    address,
    '--save',
    '',
    '--hash-max-ziplist-value',
    '1000000',
  ];
  return { address, stop: await supervise(folder, 'KILL', [server, ...flags], { prefix: [] }) };
}

/** Resolves, when the server is ready, to the function that stops it. */
function supervise(
  folder: string,
  signal: string,
  command: readonly string[],
  { owner, prefix }: DatabaseOsAccount,
  isUnreferenced = false,
): Promise<() => Promise<void>> {
  const args = ['-c', supervisor, basename(folder), signal, ...prefix, ...command];
  const child = spawn('/bin/sh', args, { ...owner, cwd: folder, env: environment(), detached: true });
  const ended = new Promise((resolve) => child.on('close', resolve));
  const handles = [child, child.stdin, child.stdout, child.stderr];
  const stop = async (): Promise<void> => {
    for (const handle of handles) process.ref(handle);
    child.stdin.destroy();
    await ended;
  };

  return new Promise((resolve, reject) => {
    let output = '';
    let isReady = false;
    const onOutput = (bytes: Buffer): void => {
      output = output.slice(-1_000) + bytes;
      if (isReady || !/ready to accept connections/i.test(output)) return;

      isReady = true;
      if (isUnreferenced) for (const handle of handles) process.unref(handle);
      resolve(stop);
    };
    child.stdout.on('data', onOutput);
    child.stderr.on('data', onOutput);
    child.on('error', reject);
    void ended.then(() =>
      reject(new HoldfastError('failed_precondition', `${command[0]} ended: ${output}`)),
    );
  });
}
