import { syncBuiltinESMExports } from 'node:module';
import threads, { type WorkerOptions } from 'node:worker_threads';

/** Node's arguments that let a user's own program import TypeScript. */
export const typeScriptLoaderNodeArguments = [
  '--import',
  new URL('../entries/register/index.ts', import.meta.url).href,
];

/**
 * Gives the loader to the threads and forks of this process, as if it had been on the command line. Starting
 * Node again with it would cost time, and NODE_OPTIONS would reach every other child process too.
 */
export function passLoaderToThreadsAndForks(): void {
  process.execArgv.push(...typeScriptLoaderNodeArguments);

  // A fork reads `process.execArgv`, but a thread inherits the real command line unless it is given another.
  threads.Worker = new Proxy(threads.Worker, {
    construct(Worker, [file, options]: [string | URL, WorkerOptions?], subclass) {
      if (options?.execArgv) return Reflect.construct(Worker, [file, options], subclass);

      const start = (execArgv: readonly string[]): object =>
        Reflect.construct(Worker, [file, { ...options, execArgv }], subclass);
      try {
        return start(process.execArgv);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        if (code !== 'ERR_WORKER_INVALID_EXEC_ARGV') throw error;
        // Only this error tells which options belong to the whole process. They hold for the thread anyway.
        return start(withoutOptions(process.execArgv, message.split(/[:,] /)));
      }
    },
  });
  syncBuiltinESMExports();
}

/** Leaves out these options, and the values that follow them. */
function withoutOptions(words: readonly string[], options: readonly string[]): string[] {
  let isKept = true;
  return words.filter((word) => {
    if (word.startsWith('-')) isKept = !options.includes(word);
    return isKept;
  });
}
