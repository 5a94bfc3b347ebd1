import fs from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { callbackify } from 'node:util';
import type { AnyFunction, MonkeyPatchSet } from '../patch.ts';
import { runInVirtualThread, type VirtualProcess } from '../process.ts';

/** Lets a program or a service use `glob` and `opendir`, as loaders of routes and entities do. */
export function patchDirectoryListings(patches: MonkeyPatchSet): void {
  const replace = (target: object, name: string, make: (process: VirtualProcess) => AnyFunction): void =>
    patches.replace(target, name, (process, original) =>
      (process.options.machine ?? process.options.files) ? make(process) : original,
    );

  replace(fs, 'globSync', () => glob);
  replace(fs, 'glob', () =>
    callbackify(async (pattern: string, options?: object) => glob(pattern, options)),
  );
  replace(
    fs.promises,
    'glob',
    () =>
      async function* (pattern, options) {
        yield* glob(pattern, options);
      },
  );

  replace(fs, 'opendirSync', () => openFolder);
  replace(fs, 'opendir', () =>
    callbackify(async (path: string, options?: object) => openFolder(path, options)),
  );
  replace(fs.promises, 'opendir', () => async (path, options) => openFolder(path, options));
}

/**
 * This finds only files on the real file system, not those that the program has written in the simulation.
 */
function glob(pattern: string, options: { readonly cwd?: string | URL } = {}): unknown[] {
  const { cwd: given = '.' } = options;
  const cwd = resolve(process.cwd(), given instanceof URL ? fileURLToPath(given) : given);
  return runInVirtualThread(undefined, () => fs.globSync(pattern, { ...options, cwd }));
}

/** What `opendir` returns, built on `readdir`. */
function openFolder(path: string, options?: object): object {
  const entries = fs.readdirSync(path, { ...options, withFileTypes: true });
  const readSync = (): fs.Dirent | null => entries.shift() ?? null;
  const closeSync = (): void => {};

  return {
    path,
    readSync,
    closeSync,
    read: asynchronous(readSync),
    close: asynchronous(closeSync),
    [Symbol.dispose]: closeSync,
    [Symbol.asyncDispose]: asynchronous(closeSync),
    async *[Symbol.asyncIterator]() {
      yield* entries.splice(0);
    },
  };
}

/** The returned function takes a callback, or else returns a promise. */
function asynchronous(work: () => unknown): AnyFunction {
  const run = async (): Promise<unknown> => work();
  return (callback) => (callback === undefined ? run() : callbackify(run)(callback));
}
