import { readFileSync } from 'node:fs';
import { findPackageJSON, registerHooks } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { platformUrl } from './escapes.ts';
import { withOwnDispatcher } from './http-clients.ts';
import { type ModuleRequest, names, readModuleSource } from './module-source.ts';
import type { AnyFunction } from './patch.ts';
import { currentProcess, runIn } from './process.ts';

// Node never unloads a module, and evaluates it once. So the project's own modules are compiled into
// functions here, which each process calls for a copy of its own. Packages and Holdfast are shared.

type Namespace = Readonly<Record<string, unknown>>;

interface Compiled {
  readonly requests: readonly (ModuleRequest & { readonly url: string })[];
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

  async loadShared(url: string, attributes: Record<string, string> = {}): Promise<void> {
    if (this.#shared.has(url)) return;
    // Import outside any process, so that the module's top-level work does not belong to its first importer.
    const loading = runIn(undefined, () => import(url, { with: attributes }));
    currentProcess()?.universe.scheduler.hold(loading.catch(() => {}));
    this.#shared.set(url, withOwnDispatcher(await loading));
  }

  loaded(url: string): Namespace | undefined {
    return this.#shared.get(url);
  }

  compile(url: string): Compiled {
    let compiled = this.#compiled.get(url);
    if (compiled === undefined) {
      const filename = fileURLToPath(url);
      const source = readModuleSource(filename, readFileSync(filename, 'utf8'));
      const requests = source.requests.map((each) => ({ ...each, url: this.resolve(each.specifier, url) }));
      const copied = requests.flatMap(({ url, imports }) =>
        this.isOwn(url) ? [] : imports.map(([local]) => local),
      );
      const getters = source.exports.map(([name, local]) => `${JSON.stringify(name)}: () => ${local}`);
      // Imports from the project are looked up at each use, because they can change or be part of a cycle.
      // The `yield` lets a cycle see the module's functions before its body runs.
      const head =
        `with ($imports) return async function* ($declare) { 'use strict'; let { ${copied} } = {}; ` +
        `$declare({ ${getters} }, () => ({ ${copied} } = $imports)); yield;`;
      const parameters = ['$imports', names.meta, names.import];
      const evaluate = compileFunction(`${head}\n${source.body}\n}`, parameters, {
        filename,
        lineOffset: -1,
      });
      compiled = { requests, evaluate: evaluate as AnyFunction };
      this.#compiled.set(url, compiled);
    }
    return compiled;
  }
}

const cache = new ModuleCache();

/** One thread's copy of a module. */
interface Instance {
  readonly compiled: Compiled;
  readonly namespace: Record<string, unknown>;
  /** Copies the imports from shared modules, as far as those are loaded. */
  bind(): void;
  runBody(): Promise<unknown>;
  evaluated?: Promise<void>;
  /** The import that it is waiting for. */
  waitsFor?: Instance | undefined;
}

/** The modules of one simulated thread. As in Node, all are linked before the first is evaluated. */
export class Modules {
  readonly #replacements: Readonly<Record<string, Namespace>>;
  readonly #instances = new Map<string, Instance>();

  /** `replacements` stand for shared modules, by URL. */
  constructor(replacements: Readonly<Record<string, Namespace>> = {}) {
    this.#replacements = replacements;
  }

  /** Evaluates this thread's copy of a module, and of the project's modules that it imports. */
  async load(url: string, { isMain = false } = {}): Promise<Namespace> {
    const instance = this.#link(url, isMain);
    await this.#evaluate(instance);
    return instance.namespace;
  }

  #namespace(url: string): Namespace {
    return this.#instances.get(url)?.namespace ?? this.#replacements[url] ?? cache.loaded(url) ?? {};
  }

  #link(url: string, isMain = false): Instance {
    const known = this.#instances.get(url);
    if (known !== undefined) return known;
    const compiled = cache.compile(url);
    const filename = fileURLToPath(url);
    const resolve = (specifier: string): string => cache.resolve(String(specifier), url);
    const meta = { url, filename, dirname: dirname(filename), main: isMain, resolve };
    const load = async (specifier: string, options?: ImportCallOptions): Promise<Namespace> => {
      const target = resolve(specifier);
      if (cache.isOwn(target)) return this.load(target);
      await cache.loadShared(target, options?.with);
      return this.#namespace(target);
    };
    const [imports, namespace] = [Object.create(null), Object.create(null)];
    const instance: Instance = { compiled, namespace, bind() {}, runBody: () => body.next() };
    const declare = (getters: Record<string, () => unknown>, bind: () => void): void => {
      for (const [name, get] of Object.entries(getters)) define(namespace, name, get);
      instance.bind = bind;
    };
    const body: AsyncGenerator = compiled.evaluate(imports, meta, load)(declare);
    void body.next();
    this.#instances.set(url, instance);
    for (const { url: from, ...request } of compiled.requests) {
      const read = (name: string) => (): unknown =>
        name === '*' ? this.#namespace(from) : this.#namespace(from)[name];
      for (const [local, name] of request.imports) define(imports, local, read(name));
      for (const [exported, name] of request.reexports) define(namespace, exported, read(name));
    }
    for (const request of compiled.requests) if (cache.isOwn(request.url)) this.#link(request.url);
    this.#update(instance);
    return instance;
  }

  /** Binds the imports and the `export *` names, which are known only once their module is loaded. */
  #update({ compiled, namespace, bind }: Instance): void {
    bind();
    for (const { url } of compiled.requests.filter(({ exportsAll }) => exportsAll)) {
      const from = this.#namespace(url);
      for (const name of Object.keys(from)) {
        if (name !== 'default' && !(name in namespace)) define(namespace, name, () => from[name]);
      }
    }
  }

  #evaluate(instance: Instance): Promise<void> {
    instance.evaluated ??= Promise.resolve().then(async () => {
      for (const { url, attributes } of instance.compiled.requests) {
        if (!cache.isOwn(url)) await cache.loadShared(url, attributes);
        else if (!leadsTo(this.#link(url), instance)) {
          this.#update(instance);
          instance.waitsFor = this.#link(url);
          await this.#evaluate(instance.waitsFor);
          instance.waitsFor = undefined;
        }
      }
      this.#update(instance);
      await instance.runBody();
    });
    return instance.evaluated;
  }
}

/** Whether waiting for `from` would close a cycle. */
function leadsTo(from: Instance | undefined, to: Instance): boolean {
  return from !== undefined && (from === to || leadsTo(from.waitsFor, to));
}

function define(target: object, name: string, get: () => unknown): void {
  Object.defineProperty(target, name, { get, enumerable: true, configurable: true });
}
