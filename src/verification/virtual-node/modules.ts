import { readFileSync } from 'node:fs';
import { findPackageJSON, registerHooks } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { platformUrl } from './escapes.ts';
import { type ModuleRequest, type ModuleSource, names, readModuleSource } from './module-source.ts';
import type { AnyFunction } from './patch.ts';
import { currentProcess, runIn } from './process.ts';

// Node never unloads a module, and evaluates it once. So the project's own modules are compiled into
// functions here, which each process calls for a copy of its own. Packages and Holdfast are shared.

type Namespace = Readonly<Record<string, unknown>>;

interface Compiled extends ModuleSource {
  readonly urls: readonly string[];
  readonly evaluate: AnyFunction;
}

/** Compiles each module of the project once, for all processes and seeds. */
class ModuleCache {
  readonly #compiled = new Map<string, Compiled>();
  readonly #resolved = new Map<string, string>();
  readonly #isOwn = new Map<string, boolean>();
  readonly #shared = new Map<string, Namespace>();

  resolve(specifier: string, parentURL: string): string {
    const key = `${specifier} ${parentURL}`;
    if (!this.#resolved.has(key)) {
      const hooks = registerHooks({
        resolve: (given, context, next) => next(given, { ...context, parentURL }),
      });
      try {
        this.#resolved.set(key, import.meta.resolve(specifier));
      } finally {
        hooks.deregister();
      }
    }
    return this.#resolved.get(key) as string;
  }

  /** Whether it is an ES module of the project. */
  isOwn(url: string): boolean {
    if (!this.#isOwn.has(url)) {
      const isShared =
        url.includes('/node_modules/') ||
        (url.startsWith(platformUrl) && !url.includes('/testing/fixtures/'));
      const manifest = (): string => readFileSync(findPackageJSON(url) ?? '', 'utf8');
      const isModule = (): boolean =>
        /\.(m?ts|mjs)$/.test(url) || (url.endsWith('.js') && JSON.parse(manifest()).type === 'module');
      this.#isOwn.set(url, url.startsWith('file:') && !isShared && isModule());
    }
    return this.#isOwn.get(url) === true;
  }

  async shared(url: string, attributes: Record<string, string> = {}): Promise<Namespace> {
    if (!this.#shared.has(url)) {
      // What it starts at its top level does not belong to the process that happens to import it first.
      const loading = runIn(undefined, () => import(url, { with: attributes }));
      currentProcess()?.universe.scheduler.hold(loading.catch(() => {}));
      this.#shared.set(url, await loading);
    }
    return this.#shared.get(url) as Namespace;
  }

  compile(url: string): Compiled {
    let compiled = this.#compiled.get(url);
    if (compiled === undefined) {
      const filename = fileURLToPath(url);
      const source = readModuleSource(filename, readFileSync(filename, 'utf8'));
      const urls = source.requests.map(({ specifier }) => this.resolve(specifier, url));
      const constants = source.requests.flatMap(({ imports }, index) =>
        this.isOwn(urls[index] ?? '') ? [] : imports.map(([local]) => local),
      );
      const getters = source.exports.map(([name, local]) => `${JSON.stringify(name)}: () => ${local}`);
      // Imports from the project are looked up at each use, because they can change or be part of a cycle.
      // The first `yield` lets a cycle see the module's functions before its body runs.
      const head =
        `with ($imports) return async function* () { 'use strict'; ` +
        `yield { ${getters} }; const { ${constants} } = $imports;`;
      const parameters = ['$imports', names.meta, names.import];
      const evaluate = compileFunction(`${head}\n${source.body}\n}`, parameters, {
        filename,
        lineOffset: -1,
      });
      compiled = { ...source, urls, evaluate: evaluate as AnyFunction };
      this.#compiled.set(url, compiled);
    }
    return compiled;
  }
}

const cache = new ModuleCache();

interface Instance {
  readonly namespace: Record<string, unknown>;
  evaluated?: Promise<void>;
}

/** The modules of one simulated thread. */
export class Modules {
  readonly #replacements: Readonly<Record<string, Namespace>>;
  readonly #instances = new Map<string, Instance>();

  /** `replacements` stand for shared modules, by URL. */
  constructor(replacements: Readonly<Record<string, Namespace>> = {}) {
    this.#replacements = replacements;
  }

  /** Evaluates this thread's copy of a module, and of the project's modules that it imports. */
  async load(url: string, importers: readonly string[] = []): Promise<Namespace> {
    const instance: Instance = this.#instances.get(url) ?? { namespace: Object.create(null) };
    this.#instances.set(url, instance);
    if (importers.includes(url)) return instance.namespace;
    instance.evaluated ??= this.#evaluate(url, instance.namespace, [...importers, url]);
    await instance.evaluated;
    return instance.namespace;
  }

  async #import(
    url: string,
    attributes: ModuleRequest['attributes'] | undefined,
    importers: readonly string[],
  ): Promise<Namespace> {
    if (cache.isOwn(url)) return this.load(url, importers);
    return this.#replacements[url] ?? cache.shared(url, attributes);
  }

  async #evaluate(url: string, namespace: object, importers: readonly string[]): Promise<void> {
    const { requests, urls, evaluate } = cache.compile(url);
    const filename = fileURLToPath(url);
    const resolve = (specifier: string): string => cache.resolve(String(specifier), url);
    const meta = { url, filename, dirname: dirname(filename), main: importers.length === 1, resolve };
    const load = async (specifier: string, options?: ImportCallOptions): Promise<Namespace> =>
      this.#import(resolve(specifier), options?.with, []);
    const imports = Object.create(null);
    const body: AsyncGenerator<Record<string, () => unknown>> = evaluate(imports, meta, load)();
    for (const [name, get] of Object.entries((await body.next()).value))
      define(namespace, name, get as never);
    for (const [index, request] of requests.entries()) {
      const from = await this.#import(urls[index] as string, request.attributes, importers);
      const read = (name: string) => (): unknown => (name === '*' ? from : from[name]);
      for (const [local, name] of request.imports) define(imports, local, read(name));
      for (const [exported, name] of request.reexports) define(namespace, exported, read(name));
      for (const name of request.exportsAll ? Object.keys(from) : []) {
        if (name !== 'default' && !(name in namespace)) define(namespace, name, read(name));
      }
    }
    await body.next();
  }
}

function define(target: object, name: string, get: () => unknown): void {
  Object.defineProperty(target, name, { get, enumerable: true, configurable: true });
}
