import fs from 'node:fs';
import type { Duplex } from 'node:stream';
import { readSymbolField } from './node-apis.ts';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import type { VirtualProcess } from './process.ts';

// Work for the thread pool is really carried out, and its result is delivered as a scheduled event.

interface CryptoJob {
  run: AnyFunction;
  ondone?: AnyFunction;
}

/**
 * Virtualizes a crypto job of the thread pool. Such a job returns its result, returns a promise (Web Crypto),
 * or calls `ondone`.
 */
export function virtualizeCryptoJob(resource: object, process: VirtualProcess): void {
  const job = resource as CryptoJob;
  const { run } = job;
  job.run = (...args) => {
    const { ondone } = job;
    if (ondone !== undefined) {
      const done = new Promise<unknown[]>((resolve) => {
        job.ondone = (...result) => resolve(result);
      });
      void process.deliver(done).then((result) => ondone.apply(job, result));
    }
    const result = run.apply(job, args);
    return result instanceof Promise ? process.deliver(result) : result;
  };
}

interface ZlibHandle {
  init: AnyFunction;
  write: AnyFunction;
  writeSync: AnyFunction;
}

/** Virtualizes a zlib stream. Each write is executed synchronously, in a later simulated event. */
export function virtualizeZlibStream(resource: object, process: VirtualProcess): void {
  const handle = resource as ZlibHandle;
  const { init } = handle;
  handle.init = (...args) => {
    const onWritten: AnyFunction = args.find((arg) => typeof arg === 'function');
    handle.write = (...written) => {
      const stream = readSymbolField<Duplex>(handle, 'owner_symbol');
      void process.deliver(Promise.resolve()).then(() => {
        if (!stream.destroyed) handle.writeSync(...written);
        if (!stream.errored) onWritten.call(handle);
      });
    };
    return init.apply(handle, args);
  };
}

export function patchWebAssembly(patches: MonkeyPatchSet): void {
  for (const name of ['compile', 'instantiate']) {
    patches.replaceIfPresent(
      Reflect.get(globalThis, 'WebAssembly') ?? {},
      name,
      (process, original) =>
        (...args) =>
          process.deliver(original(...args)),
    );
  }
}

/**
 * Patches `node:fs` so that simulated code can read files. Any other asynchronous file access ends the run,
 * and the standard streams are captured.
 */
export function patchFsAsReadOnly(patches: MonkeyPatchSet): void {
  const read = (process: VirtualProcess, path: string, options?: undefined): Promise<unknown> =>
    process.deliver((async () => fs.readFileSync(path, options))());
  patches.replace(fs.promises, 'readFile', (process) => (path, options) => read(process, path, options));
  patches.replace(fs, 'readFile', (process) => (path, ...rest) => {
    const callback = rest.pop();
    void read(process, path, rest[0]).then((data) => callback(null, data), callback);
  });
  // Standard output and error appear as a terminal, to which a logger writes at once. Otherwise the lines
  // buffered by a crashed process would keep its whole run in memory.
  patches.replace(fs, 'fstatSync', (_, fstat) => (fd, ...rest) => {
    const stats = fstat(fd, ...rest);
    if (fd === 1 || fd === 2) stats.mode = (rest[0]?.bigint ? BigInt : Number)(fs.constants.S_IFCHR);
    return stats;
  });
  patches.replace(fs, 'write', (process, write) => (fd, data, ...rest) => {
    if (fd !== 1 && fd !== 2) return write(fd, data, ...rest);
    process.options.onOutput?.(String(data));
    queueMicrotask(() => rest.at(-1)(null, Buffer.byteLength(data), data));
  });
}
