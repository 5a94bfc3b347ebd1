import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { SimulationEscapeError, throwSimulationEscape } from '../escapes.ts';
import { limits } from '../limits.ts';
import type { AnyFunction } from '../patch.ts';
import { currentVirtualProcess, runInVirtualThread, type VirtualProcess } from '../process.ts';
import { getOrCompute } from './compile.ts';
import { shallowCopy } from './scope.ts';

/** Matches symbols that let a native addon access real data, which the simulation could not intercept. */
const dataAccess =
  /\0_?(connect|uv_tcp_connect|PQconnect\w+|sqlite3_open\w*|duckdb_open\w*|rd_kafka_new)\0/;
/**
 * Matches password-hashing addons. They are slow by design and take their salt as an argument, so their
 * results are cached.
 */
const passwordHashes = /[\\/]node_modules[\\/](bcrypt|argon2)[\\/]/;

const addons = new Map<string, unknown>();
const reachesData = new Map<string, boolean>();

/**
 * Loads a native addon, once for all simulated processes. Its callbacks and promise results are delivered as
 * scheduled events.
 */
export function loadAddon(process: VirtualProcess, file: string): unknown {
  const isProgram = process.options.machine !== undefined;
  if (isProgram && getOrCompute(reachesData, file, () => dataAccess.test(readFileSync(file, 'latin1')))) {
    const instead = /query.engine/.test(file)
      ? 'use Prisma 7, or `engineType = "client"` with @prisma/adapter-pg'
      : 'use a driver that is written in JavaScript, such as pg';
    throwSimulationEscape(
      process,
      `loaded ${basename(file)}, an addon that opens connections or databases itself`,
      instead,
    );
  }

  const addon = getOrCompute(addons, file, () => {
    const real = createRequire(file)(file);
    if (typeof real !== 'object') return real;

    const copy = shallowCopy(real);
    for (const name of Object.getOwnPropertyNames(real)) {
      if (typeof real[name] === 'function')
        Object.defineProperty(copy, name, { value: scheduled(real[name], file) });
    }
    return copy;
  });
  return typeof addon === 'object' ? shallowCopy(addon as object) : addon;
}

function scheduled(native: AnyFunction, file: string): AnyFunction {
  const results = new Map<string, unknown>();
  const compute = (args: unknown[], work: () => unknown): unknown => {
    if (!passwordHashes.test(file)) return runInVirtualThread(undefined, work);
    if (results.size >= limits.passwordHashesMax) results.clear();
    return getOrCompute(results, JSON.stringify(args), work);
  };

  return new Proxy(native, {
    apply(_, self, args) {
      const process = currentVirtualProcess();
      if (process === undefined) return native.apply(self, args);

      const callback = args.at(-1);
      if (typeof callback !== 'function') {
        const result = compute(args, () => native.apply(self, args));
        return result instanceof Promise ? process.deliver(result) : result;
      }

      const silent = new SimulationEscapeError(
        `gave ${basename(file)} a callback that it never called`,
        'turn it off',
      );
      const called = compute(args, () => untilCalled((done) => native.apply(self, args.with(-1, done))));
      void process.deliver(called as Promise<unknown[] | undefined>).then((values) => {
        if (values === undefined) process.universe.scheduler.fail(silent);
        else callback(...values);
      });
      return undefined;
    },
  });
}

/** Resolves to the arguments of the callback, or to undefined if it is not called in time. */
function untilCalled(start: (callback: AnyFunction) => void): Promise<unknown[] | undefined> {
  const { promise, resolve } = Promise.withResolvers<unknown[] | undefined>();
  start((...values) => resolve(values));
  const timer = setTimeout(() => resolve(undefined), limits.addonRealMsMax);
  return promise.finally(() => clearTimeout(timer));
}
