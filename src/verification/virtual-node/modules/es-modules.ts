import { dirname, isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CompiledModule, resolveImportCached } from './compile.ts';
import type { ModuleId } from './toolchain.ts';

export type ModuleNamespace = Readonly<Record<string, unknown>>;

/** What ES modules need from the rest of the loader. */
export interface EsModuleHost {
  /**
   * Returns the compiled module, or undefined unless it is an ES module of which this thread evaluates its
   * own copy.
   */
  compiled(id: ModuleId): CompiledModule | undefined;
  /**
   * Returns the namespace of a module for which `compiled` returns undefined, evaluating the module first if
   * necessary.
   */
  foreignNamespace(id: ModuleId): ModuleNamespace;
  argumentsFor(file: string): unknown[];
}

type Getter = () => unknown;

/** One thread's copy of a module. */
interface Instance {
  readonly compiled: CompiledModule;
  readonly body: Generator | AsyncGenerator;
  readonly exports: Map<string, Getter>;
  namespace?: ModuleNamespace;
  hasBegun: boolean;
  /** Set while this module or one of its imports is suspended in a top-level `await`. */
  pending?: Promise<unknown> | undefined;
  failure?: { readonly error: unknown };
}

export const moduleUrlOf = (id: ModuleId): string => (isAbsolute(id) ? pathToFileURL(id).href : id);

export function createModuleNamespace(getters: Iterable<readonly [string, Getter]>): ModuleNamespace {
  const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
  for (const [name, get] of getters) {
    Object.defineProperty(namespace, name, { get, enumerable: true, configurable: true });
  }
  return namespace;
}

/**
 * The ES modules of one thread. A module's functions are hoisted before its body runs, as import cycles
 * require.
 */
export class EsModuleLoader {
  mainFile: string | undefined;
  readonly #host: EsModuleHost;
  readonly #instances = new Map<ModuleId, Instance>();

  constructor(host: EsModuleHost) {
    this.#host = host;
  }

  /** Returns a promise only if the module or one of its imports awaits at the top level. */
  evaluate(id: ModuleId): Promise<unknown> | undefined {
    const instance = this.#instanceOf(id);
    if (instance === undefined) return void this.#host.foreignNamespace(id);
    if (instance.failure !== undefined) throw instance.failure.error;
    if (instance.hasBegun) return instance.pending;
    instance.hasBegun = true;

    const { compiled, body } = instance;
    try {
      const imports = compiled.requests.flatMap((request) => this.evaluate(request.id) ?? []);
      const running = imports.length > 0 ? Promise.all(imports).then(() => body.next()) : body.next();
      if (!(running instanceof Promise)) return undefined;

      instance.pending = running.then(() => {
        instance.pending = undefined;
      });
      return instance.pending;
    } catch (error) {
      instance.failure = { error };
      throw error;
    }
  }

  namespace(id: ModuleId): ModuleNamespace {
    const instance = this.#instanceOf(id);
    if (instance === undefined) return this.#host.foreignNamespace(id);
    instance.namespace ??= createModuleNamespace(
      [...this.#allExports(id, new Set())].sort(([a], [b]) => (a < b ? -1 : 1)),
    );
    return instance.namespace;
  }

  /** Includes the names from `export *`. */
  #allExports(id: ModuleId, visited: Set<ModuleId>): Map<string, Getter> {
    visited.add(id);
    const instance = this.#instanceOf(id);
    if (instance === undefined) {
      const foreign = this.#host.foreignNamespace(id);
      return new Map(Object.keys(foreign).map((name) => [name, () => foreign[name]]));
    }

    const exports = new Map(instance.exports);
    for (const request of instance.compiled.requests) {
      if (!request.exportsAll || visited.has(request.id)) continue;
      for (const [name, get] of this.#allExports(request.id, visited)) {
        if (name !== 'default' && !exports.has(name)) exports.set(name, get);
      }
    }
    return exports;
  }

  /** Returns a getter that resolves the export lazily, on first use. */
  #getter(id: ModuleId, name: string): Getter {
    if (name === '*') return () => this.namespace(id);
    let get: Getter | undefined;
    return () => {
      get ??= this.#instanceOf(id)?.exports.get(name) ?? Reflect.get.bind(null, this.namespace(id), name);
      return get();
    };
  }

  #instanceOf(id: ModuleId): Instance | undefined {
    const known = this.#instances.get(id);
    const compiled = known === undefined ? this.#host.compiled(id) : undefined;
    if (compiled === undefined) return known;

    const imports = Object.create(null);
    const exports = new Map<string, Getter>();
    for (const request of compiled.requests) {
      for (const [local, name] of request.imports) {
        Object.defineProperty(imports, local, { get: this.#getter(request.id, name) });
      }
      for (const [exported, name] of request.reexports)
        exports.set(exported, this.#getter(request.id, name));
    }

    const meta = {
      get url() {
        return moduleUrlOf(id);
      },
      filename: id,
      dirname: dirname(id),
      main: id === this.mainFile,
      resolve: (specifier: string) => moduleUrlOf(resolveImportCached(String(specifier), id)),
    };
    const declare = (getters: [string, Getter][]): void => {
      for (const [name, get] of getters) exports.set(name, get);
    };
    const body = compiled.instantiate(...this.#host.argumentsFor(id), imports, meta)(declare);
    void body.next();

    const instance = { compiled, body, exports, hasBegun: false };
    this.#instances.set(id, instance);
    return instance;
  }
}
