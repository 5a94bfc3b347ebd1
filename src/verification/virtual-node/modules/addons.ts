import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { version } from 'node:process';
import { SimulationEscapeError, throwSimulationEscape } from '../escapes.ts';
import { withScratchPaths } from '../files/addon-paths.ts';
import { limits } from '../limits.ts';
import type { AnyFunction } from '../patch.ts';
import { currentVirtualProcess, runInVirtualThread, type VirtualProcess } from '../process.ts';
import { getOrCompute } from './compile.ts';
import { shallowCopy } from './scope.ts';

/**
 * Matches password-hashing addons. They are slow by design and take their salt as an argument, so their
 * results are cached.
 */
const passwordHashes = /[\\/]node_modules[\\/](bcrypt|argon2)[\\/]/;

/** The version check fails, or already the linking of V8's symbols. A second attempt fails to register. */
const builtForAnotherNode = /NODE_MODULE_VERSION|did not self-register|symbol.*_Z\w*(2v8|4node)/i;

const addons = new Map<string, unknown>();

/**
 * Loads a native addon, once for all simulated processes. Its callbacks and promise results are delivered as
 * scheduled events.
 */
export function loadAddon(process: VirtualProcess, file: string): unknown {
  const instead = runInVirtualThread(undefined, () => process.options.machine?.admitAddon(file));
  if (instead !== undefined) {
    throwSimulationEscape(
      process,
      `loaded ${basename(file)}, an addon that opens connections or databases itself`,
      instead,
    );
  }

  try {
    return instantiate(file);
  } catch (error) {
    const isIncompatible = error instanceof Error && builtForAnotherNode.test(error.message);
    if (isIncompatible && process.options.machine?.replacesAddon(file))
      return placeholderFor(process, file);
    throw error;
  }
}

/** Has every property, so that a package can export its parts. Calling any of them ends the run. */
function placeholderFor(process: VirtualProcess, file: string): unknown {
  function refuse(): never {
    const what = `called ${basename(file)}, an addon that was built for another version of Node`;
    return throwSimulationEscape(process, what, `rebuild it for Node ${version}, or turn that feature off`);
  }

  const placeholder: unknown = new Proxy(refuse, {
    get: (target, key) =>
      typeof key === 'symbol' || key in target || key === 'then' ? Reflect.get(target, key) : placeholder,
  });
  return placeholder;
}

function instantiate(file: string): unknown {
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
    apply(_, self, given) {
      const process = currentVirtualProcess();
      if (process === undefined) return native.apply(self, given);

      const { machine } = process.options;
      const args = machine ? withScratchPaths(given, machine) : given;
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
