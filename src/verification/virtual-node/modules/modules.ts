import { realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { must } from '../../../foundation/std/index.ts';
import { runsAsCommonJs } from '../../../foundation/typescript/index.ts';
import { holdfastSourceFolderUrl } from '../escapes.ts';
import { withPerProcessUndiciDispatcher } from '../http-clients.ts';
import { currentVirtualThread, runInVirtualThread } from '../process.ts';
import { loadAddon } from './addons.ts';
import { BuiltinModules } from './builtins.ts';
import { CjsModuleLoader } from './commonjs.ts';
import { type CompiledModule, compileModuleFile, resolveImportCached } from './compile.ts';
import { createModuleNamespace, EsModuleLoader, type ModuleNamespace, moduleUrlOf } from './es-modules.ts';
import { PinoTransportStub } from './log-transport.ts';
import { createModuleScope } from './scope.ts';
import { moduleSyntaxReplacements } from './source.ts';
import { installSourceMapStackFormatter } from './source-maps.ts';
import type { ModuleId } from './toolchain.ts';

const platformFolder = fileURLToPath(holdfastSourceFolderUrl);
const fixture = /[\\/]testing[\\/]fixtures[\\/]/;
/**
 * Matches the packages whose objects pass between a service and Holdfast, so that both must use the same
 * copy.
 */
const platformPackage =
  /[\\/]node_modules[\\/](holdfast|zod|kysely|fastify|undici|pg|jose|ws|@bufbuild|@connectrpc)[\\/].*[jt]s$/;
const threadStream = /[\\/]node_modules[\\/]thread-stream[\\/]index\.js$/;

/** The modules that Node's own loader has loaded, which all simulated processes share. */
const singletons = new Map<ModuleId, ModuleNamespace>();

/**
 * The module loader of the current simulated thread. The thread evaluates its own copy of each module,
 * packages included, so module state is lost in a crash. Only Holdfast is loaded once and shared by all
 * threads.
 */
export class ThreadModuleLoader {
  readonly #thread = must(currentVirtualThread(), 'a simulated thread');
  readonly #builtins: BuiltinModules;
  readonly #scripts: CjsModuleLoader;
  readonly #modules: EsModuleLoader;
  readonly #scope: unknown[];
  readonly #foreign = new Map<ModuleId, ModuleNamespace>();
  readonly #entries = new Set<ModuleId>();
  /** The modules whose direct and indirect imports need no further singleton. */
  readonly #prepared = new Set<ModuleId>();

  /**
   * `replacements` holds substitutes for Node's built-in modules, keyed by module name without the `node:`
   * prefix.
   */
  constructor(replacements: Readonly<Record<string, unknown>> = {}) {
    const argumentsFor = (file: string): unknown[] => this.#argumentsFor(file);
    this.#scripts = new CjsModuleLoader({
      argumentsFor,
      builtin: (id) => this.#builtins.get(id),
      foreignExports: (file) => this.#foreignExports(file),
    });
    this.#modules = new EsModuleLoader({
      argumentsFor,
      compiled: (id) => this.#ownModule(id),
      foreignNamespace: (id) => this.#foreignNamespace(id),
    });
    this.#builtins = new BuiltinModules(this.#thread, { ...replacements, module: this.#scripts.api });
    this.#scope = createModuleScope(
      this.#thread,
      this.#builtins.get('process'),
      this.#builtins.get('console'),
    );

    Object.assign(this.#builtins.get('process') as object, {
      dlopen: (module: { exports: unknown }, file: string) => {
        module.exports = loadAddon(this.#thread.process, file);
      },
    });
  }

  /**
   * Evaluates this thread's own copy of a module, even if the module is part of Holdfast and would normally
   * be shared.
   */
  async load(url: string, { isMain = false } = {}): Promise<ModuleNamespace> {
    const file = realpathSync(fileURLToPath(url));
    installSourceMapStackFormatter();
    this.#entries.add(file);
    this.#prepared.delete(file);
    if (isMain) this.#modules.mainFile = file;
    return this.#import(file);
  }

  /** Does what `node --require` or `node --import` does, for a file in the working folder. */
  async preload(how: 'require' | 'import', specifier: string, fromFile: string): Promise<void> {
    if (how === 'import') await this.#import(resolveImportCached(specifier, fromFile));
    else new this.#scripts.api(fromFile).require(specifier);
  }

  async #import(id: ModuleId): Promise<ModuleNamespace> {
    await this.#loadSingletons(id);
    await this.#modules.evaluate(id);
    return this.#modules.namespace(id);
  }

  async #loadSingletons(root: ModuleId): Promise<void> {
    const reached = new Set([root]);
    for (const id of reached) {
      if (this.#prepared.has(id)) continue;
      for (const request of this.#ownModule(id)?.requests ?? []) reached.add(request.id);
      if (singletons.has(id) || !this.#isSingleton(id)) continue;

      // Import the module outside any simulated process, so that its top-level work is not attributed to the
      // first process that imports it.
      const loading = runInVirtualThread(undefined, () => import(moduleUrlOf(id)));
      this.#thread.process.universe.scheduler.hold(loading.catch(() => {}));
      const namespace = withPerProcessUndiciDispatcher(await loading);
      singletons.set(id, id.startsWith(platformFolder) ? withAdaptedServices(namespace) : namespace);
    }
    for (const id of reached) this.#prepared.add(id);
  }

  #isSingleton(id: ModuleId): boolean {
    if (!isAbsolute(id)) return !isBuiltin(id);
    if (this.#entries.has(id) || id.endsWith('.json')) return false;
    if (id.startsWith(platformFolder)) return !fixture.test(id);
    return this.#thread.process.options.machine === undefined && platformPackage.test(id);
  }

  #ownModule(id: ModuleId): CompiledModule | undefined {
    if (isBuiltin(id) || id.endsWith('.node') || this.#isSingleton(id)) return undefined;
    const compiled = compileModuleFile(id);
    return compiled.format === 'module' ? compiled : undefined;
  }

  #foreignNamespace(id: ModuleId): ModuleNamespace {
    const known = this.#foreign.get(id) ?? (this.#isSingleton(id) ? singletons.get(id) : undefined);
    if (known !== undefined) return known;

    const exports = this.#scripts.api._load(
      id,
      undefined,
      id === this.#modules.mainFile,
    ) as ModuleNamespace;
    const keys = Object.getOwnPropertyNames(Object(exports));
    const getters = keys
      .filter((name) => isNamedExport(exports, name))
      .map((name) => [name, () => exports[name]] as const);
    const hasOwnDefault = runsAsCommonJs(id) && exports?.__esModule === true;
    const getDefault = (): unknown => (hasOwnDefault ? exports.default : exports);
    const namespace = createModuleNamespace([...getters, ['default', getDefault]]);
    this.#foreign.set(id, namespace);
    return namespace;
  }

  #foreignExports(file: string): { readonly exports: unknown } | undefined {
    if (file.endsWith('.node')) return { exports: loadAddon(this.#thread.process, file) };
    if (threadStream.test(file)) return { exports: PinoTransportStub };
    if (this.#isSingleton(file)) {
      return {
        exports: withPerProcessUndiciDispatcher(
          runInVirtualThread(undefined, () => createRequire(file)(file)),
        ),
      };
    }
    if (this.#ownModule(file) === undefined) return undefined;

    if (this.#modules.evaluate(file) !== undefined) {
      const error = new Error(`${file} awaits at the top level, so it cannot be loaded with require().`);
      throw Object.assign(error, { code: 'ERR_REQUIRE_ASYNC_MODULE' });
    }
    const namespace = this.#modules.namespace(file);
    if ('default' in namespace) Object.defineProperty(namespace, '__esModule', { value: true });
    return { exports: namespace['module.exports'] ?? namespace };
  }

  #argumentsFor(file: string): unknown[] {
    this.#thread.process.universe.moduleCount += 1;
    const load = async (specifier: unknown): Promise<ModuleNamespace> =>
      this.#import(resolveImportCached(String(specifier), file));
    // Some libraries hide `import()` from compilers inside a string of code, so evaluated code is rewritten
    // too.
    const evaluate = (code: string): unknown =>
      new Function(
        moduleSyntaxReplacements.import,
        `return ${code.replaceAll(/\bimport\(/g, () => `${moduleSyntaxReplacements.import}(`)}`,
      )(load);
    function makeFunction(...parts: string[]): unknown {
      return evaluate(String(new Function(...parts)));
    }
    return [...this.#scope, load, makeFunction, evaluate];
  }
}

/**
 * Wraps the `runService` export of a Holdfast module, if it has one, so that the simulation can modify a
 * service definition before the service starts.
 */
function withAdaptedServices(namespace: ModuleNamespace): ModuleNamespace {
  const { runService } = namespace;
  if (typeof runService !== 'function') return namespace;

  const adapted = (definition: unknown, ...rest: unknown[]): unknown =>
    runService(currentVirtualThread()?.process.universe.adaptService(definition) ?? definition, ...rest);
  return createModuleNamespace(
    Object.keys(namespace).map((name) => [name, () => (name === 'runService' ? adapted : namespace[name])]),
  );
}

/** Whether a property counts as a named export. A function's `name`, `length` and `prototype` do not. */
function isNamedExport(exports: unknown, name: string): boolean {
  return typeof exports !== 'function' || Object.prototype.propertyIsEnumerable.call(exports, name);
}
