import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import net from 'node:net';

/**
 * A server or other machine resource that some tests need. Their files are called `*.<name>.test.ts`, which
 * tidy enforces.
 */
interface NeededServer {
  readonly name: string;
  /** The npm package of this server's client library. */
  readonly client?: string;
  readonly title: string;
  isThere(): Promise<boolean>;
  /** Instructions for installing or starting the server. */
  readonly start: string;
}

const servers: readonly NeededServer[] = [
  {
    name: 'redis',
    client: 'redis',
    title: 'Redis at 127.0.0.1:6379',
    // The tests also start Redis servers of their own, so the `redis-server` executable is needed too.
    isThere: async () => succeeds('redis-server', '--version') && (await listens(6379)),
    start: 'redis-server --save "" (Debian: apt-get install redis-server)',
  },
  {
    name: 'postgres',
    client: 'pg',
    title: 'PostgreSQL at 127.0.0.1:5432, with a user postgres',
    isThere: async () => succeeds('psql', '-w', '-h', '127.0.0.1', '-U', 'postgres', '-c', 'SELECT 1'),
    start: 'start one, and set PGPASSWORD if it asks for a password (Debian: apt-get install postgresql)',
  },
  {
    name: 'patroni',
    title: 'Patroni, etcd, and the programs of PostgreSQL and Redis',
    isThere: async () =>
      ['patroni', 'etcd', 'redis-server'].every((program) => succeeds(program, '--version')),
    start: 'Debian: apt-get install postgresql redis-server patroni python3-etcd etcd-server',
  },
  {
    name: 'netns',
    title: 'network namespaces',
    isThere: async () => succeeds('nft', '--version') && succeeds('unshare', ...bridgeOfItsOwn()),
    start: 'be root, or allow user namespaces (Debian: apt-get install util-linux iproute2 nftables)',
  },
  {
    name: 'browser',
    client: 'playwright-core',
    title: 'Chromium',
    isThere: async () => succeeds('chromium', '--version'),
    start: 'put chromium into PATH (Debian: apt-get install chromium)',
  },
];

/** The `unshare` arguments that create a bridge, as the network namespace tests do. */
function bridgeOfItsOwn(): string[] {
  const user = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];
  return [...user, '--net', 'ip', 'link', 'add', 'sw', 'type', 'bridge'];
}

/** Each server's name, as used in the names of tests and modules that need it, and its client library. */
export const testServerDependencies: readonly Pick<NeededServer, 'name' | 'client'>[] = servers;

export interface ExcludedTests {
  /** Arguments for vitest. */
  readonly args: readonly string[];
  readonly remarks: readonly string[];
}

/**
 * Excludes the tests that need a server that is missing. In CI no test is excluded, so a missing server fails
 * those tests.
 */
export async function excludeTestsWithoutServer(root: string, isCi: boolean): Promise<ExcludedTests> {
  const missing = isCi ? [] : await missingServers(root);
  return {
    args: missing.map(({ name }) => `--exclude=**/*.${name}{,.browser}.test.ts`),
    remarks: missing.map(
      ({ title, start }) => `Left out: the tests that need ${title}. To run them too: ${start}`,
    ),
  };
}

async function missingServers(root: string): Promise<readonly NeededServer[]> {
  const needed = servers.filter(({ name }) => {
    const exclude = ['**/node_modules/**'];
    return fs.globSync(`{src,systems,simulations}/**/*.${name}.test.ts`, { cwd: root, exclude }).length > 0;
  });
  const there = await Promise.all(needed.map((server) => server.isThere()));
  return needed.filter((_, index) => there[index] === false);
}

function listens(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect({ port, host: '127.0.0.1' });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

function succeeds(program: string, ...args: readonly string[]): boolean {
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0;
}
