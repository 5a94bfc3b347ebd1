import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from 'holdfast';
import { limits } from './limits.ts';

export interface OwnProcess {
  /** Its base address, such as `http://127.0.0.1:40000`. */
  readonly address: string;
  stop(): Promise<void>;
}

/**
 * Starts one part of a toy store. It is not registered, so no other client finds it, and it exits with this
 * process, however that ends.
 */
export async function startOwnProcess(
  part: 'front-end' | 'catalog' | 'order',
  variables: NodeJS.ProcessEnv,
): Promise<OwnProcess> {
  const { PATH, HOME, NODE_COMPILE_CACHE } = process.env;
  const defaults = {
    PATH,
    HOME,
    NODE_COMPILE_CACHE,
    HOST: '127.0.0.1',
    PORT: '0',
    HOLDFAST_REGISTRY: 'none',
  };
  const main = fileURLToPath(new URL(`../${part}/main.ts`, import.meta.url));
  const child = spawn(process.execPath, [main], {
    env: { ...defaults, ...variables },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    // Ctrl-C goes to the terminal's whole process group, and the orders are still checked after it.
    detached: process.platform !== 'win32',
  });

  const port = await readyPort(child, part);
  return {
    address: `http://127.0.0.1:${port}`,
    async stop() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGTERM');
      await once(child, 'exit');
    },
  };
}

/** The child reports readiness to its parent, as it does under `holdfast up`. */
function readyPort(child: ChildProcess, part: string): Promise<number> {
  return new Promise((resolve, reject) => {
    let stderr = '';
    const fail = (why: string): void => {
      child.kill('SIGKILL');
      reject(
        new HoldfastError('unavailable', `The load test's own ${part} process does not start: ${why}`),
      );
    };
    const timer = setTimeout(() => fail('it takes too long.'), limits.processStartMaxMs);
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
