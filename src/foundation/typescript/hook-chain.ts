import { createRequire, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

// Node has no API for calling its module hooks directly. The newest hook runs first, so a temporary hook can
// catch an import of this specifier, pass the real request down the chain, and capture the result.

const probe = 'holdfast:probe';

/** Returns the file that `parentFile` would import, or the URL of a module without one, such as `node:fs`. */
export function resolveThroughModuleHooks(specifier: string, parentFile: string): string {
  const parentURL = pathToFileURL(parentFile).href;
  let isAsked = false;
  const hooks = registerHooks({
    resolve(given, context, next) {
      // Only the first call is the probe. A later call comes from a hook that loads a library of its own.
      const question = isAsked ? context : { ...context, parentURL };
      isAsked = true;
      return next(given, question);
    },
  });
  try {
    const url = import.meta.resolve(specifier);
    return url.startsWith('file:') ? fileURLToPath(url) : url;
  } finally {
    hooks.deregister();
  }
}

export interface LoadedSource {
  readonly format: string;
  readonly code: string;
}

/** Returns what an import of the file would evaluate, after Holdfast's hooks and the user's own. */
export function loadThroughModuleHooks(file: string): LoadedSource {
  let result: LoadedSource | undefined;
  const hooks = registerHooks({
    resolve: (specifier, context, next) =>
      specifier === probe ? { url: probe, shortCircuit: true } : next(specifier, context),
    load(url, context, next) {
      if (url !== probe) return next(url, context);

      const question = {
        format: 'module-typescript',
        conditions: ['node', 'import'],
        importAttributes: {},
      };
      const { format, source } = next(pathToFileURL(file).href, question);
      const code = typeof source === 'string' ? source : new TextDecoder().decode(source);
      result = { format: String(format), code };
      return { format: 'commonjs', source: '', shortCircuit: true };
    },
  });

  const require = createRequire(import.meta.url);
  try {
    require(probe);
    return result as LoadedSource;
  } finally {
    hooks.deregister();
    delete require.cache[probe];
  }
}
