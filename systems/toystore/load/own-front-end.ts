import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from 'holdfast';
import type { LoadContext } from 'holdfast/topology';
import type { FrontEnd } from './front-ends.ts';
import { limits } from './limits.ts';

/**
 * Starts another front end. It is not registered, so no other client finds it, and it exits with this
 * process, however that ends.
 */
export async function startOwnFrontEnd(context: LoadContext, cache: 'on' | 'off'): Promise<FrontEnd> {
  const catalog = new URL(context.addressOf('toystore-catalog'));
  const orders = context.addressesOf('toystore-order').map((address) => new URL(address));
  const replicas = orders.flatMap(({ hostname, port }, index) => [
    [`ORDER_HOST_${index + 1}`, hostname],
    [`ORDER_PORT_${index + 1}`, port],
  ]);
  const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
  const child = spawn(process.execPath, [fileURLToPath(new URL('../front-end/main.ts', import.meta.url))], {
    env: {
      ...{ PATH, HOME, NODE_COMPILE_CACHE, HOST: '127.0.0.1', PORT: '0' },
      ...{ CACHE: cache, HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: context.clusterKey },
      ...{ CATALOG_HOST: catalog.hostname, CATALOG_PORT: catalog.port, ...Object.fromEntries(replicas) },
    },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  const port = await readyPort(child);
  return {
    cache,
    address: `http://127.0.0.1:${port}`,
    async stop() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGTERM');
      await once(child, 'exit');
    },
  };
}

/** The child reports readiness to its parent, as it does under `holdfast up`. */
function readyPort(child: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    let stderr = '';
    const fail = (why: string): void => {
      child.kill('SIGKILL');
      reject(new HoldfastError('unavailable', `The load test's front end does not start: ${why}`));
    };
    const timer = setTimeout(() => fail('it takes too long.'), limits.frontEndStartMaxMs);
    child.stderr?.on('data', (chunk) => {
      stderr = `${stderr}${chunk}`.slice(-1_000);
    });
    child.once('error', ({ message }) => fail(message));
    child.once('exit', () => {
      clearTimeout(timer);
      fail(stderr.trim() || 'it ends at once.');
    });
    child.on('message', (message: { readonly state?: string; readonly port?: number }) => {
      if (message.state !== 'ready' || message.port === undefined) return;
      clearTimeout(timer);
      resolve(message.port);
    });
  });
}
