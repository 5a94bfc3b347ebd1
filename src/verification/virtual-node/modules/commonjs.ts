import NodeModule, { isBuiltin } from 'node:module';
import { delimiter, dirname, extname, resolve as resolvePath } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type CompiledScript, compileModuleFile, compileScript, getOrCompute } from './compile.ts';
import { lowerPasswordHashCost } from './password-hashes.ts';
import { type ModuleId, type RequireParentModule, resolveRequire } from './toolchain.ts';

/** What CommonJS needs from the rest of the loader. */
export interface CjsLoaderHost {
  builtin(id: ModuleId): unknown;
  /** Returns the exports of a module that this thread does not load as CommonJS or JSON. */
  foreignExports(file: string): { readonly exports: unknown } | undefined;
  argumentsFor(file: string): unknown[];
}

type Loader = (module: ScriptModule, file: string) => void;

/** One thread's `node:module`. Packages such as module-alias and tsconfig-paths replace these members. */
export interface NodeModuleApi {
  new (id?: string, parent?: ScriptModule): ScriptModule;
  readonly _cache: Record<string, ScriptModule | undefined>;
  readonly _extensions: Record<string, Loader | undefined>;
  _nodeModulePaths(folder: string): string[];
  _resolveFilename(
    request: string,
    parent?: RequireParentModule,
    isMain?: boolean,
    options?: object,
  ): ModuleId;
  _load(request: string, parent?: ScriptModule, isMain?: boolean): unknown;
}

const resolved = new Map<string, ModuleId>();
const searchPaths = new Map<string, string[]>();

/** The `module` object of a CommonJS file. */
class ScriptModule {
  id: string;
  filename: string;
  path: string;
  paths: string[];
  parent: ScriptModule | undefined;
  exports: unknown = {};
  loaded = false;
  readonly children: ScriptModule[] = [];
  readonly #loader: CjsModuleLoader;

  constructor(loader: CjsModuleLoader, id: string, parent: ScriptModule | undefined) {
    this.#loader = loader;
    this.id = id;
    this.filename = id;
    this.path = dirname(id);
    this.paths = [...loader.api._nodeModulePaths(this.path), ...loader.nodePath];
    this.parent = parent;
  }

  require(request: string): unknown {
    return this.#loader.api._load(request, this);
  }

  _compile(code: string, filename: string): unknown {
    return this.#loader.run(this, compileScript(filename, code));
  }
}

/** Loads the CommonJS and JSON files of one simulated thread. */
export class CjsModuleLoader {
  readonly api: NodeModuleApi;
  readonly nodePath = (process.env.NODE_PATH ?? '')
    .split(delimiter)
    .filter(Boolean)
    .map((each) => resolvePath(each));
  readonly #host: CjsLoaderHost;
  #main: ScriptModule | undefined;

  constructor(host: CjsLoaderHost) {
    this.#host = host;
    const loader = this;
    class Module extends ScriptModule {
      constructor(id?: string, parent?: ScriptModule) {
        super(loader, id ?? '', parent);
      }
    }

    const evaluate: Loader = (module, file) => this.#evaluate(module, file);
    this.api = Object.assign(Module, NodeModule as object, {
      Module,
      _cache: Object.create(null),
      _extensions: { '.js': evaluate, '.json': evaluate, '.node': evaluate },
      _nodeModulePaths: searchPathsOf,
      _resolveFilename: this.#resolve.bind(this),
      _load: this.#load.bind(this),
      createRequire: (from: string | URL) =>
        this.#requireFor(new Module(String(from).startsWith('file:') ? fileURLToPath(from) : String(from))),
      // Loader hooks are ignored, because they would apply to the real process and not to this loader.
      register() {},
      registerHooks: () => ({ deregister() {} }),
    });
  }

  run(module: ScriptModule, { instantiate }: CompiledScript): unknown {
    const { exports, filename } = module;
    const wrapper = instantiate(...this.#host.argumentsFor(filename));
    return wrapper.call(exports, exports, this.#requireFor(module), module, filename, dirname(filename));
  }

  /** Also tries the extensions that a transpiler, such as ts-node, has registered. */
  #resolve(request: string, parent?: RequireParentModule, _isMain?: boolean, options?: object): ModuleId {
    try {
      return resolveFilename(request, parent, options);
    } catch (error) {
      const added = Object.keys(this.api._extensions).filter((each) => !/^\.(js|json|node)$/.test(each));
      for (const ending of [...added, ...added.map((each) => `/index${each}`)]) {
        try {
          return resolveFilename(request + ending, parent, options);
        } catch {
          // This error is ignored, because the first resolution error names the module that was requested.
        }
      }
      throw error;
    }
  }

  #load(request: string, parent?: ScriptModule, isMain = false): unknown {
    const { api } = this;
    const file = api._resolveFilename(request, parent, isMain);
    const known = api._cache[file];
    if (known !== undefined) return known.exports;
    if (isBuiltin(file)) return this.#host.builtin(file);

    const module = new api(file, parent);
    if (isMain) {
      this.#main = module;
      Object.assign(this.#host.builtin('process') as object, { mainModule: module });
    }
    api._cache[file] = module;
    parent?.children.push(module);
    try {
      (api._extensions[extname(file)] ?? api._extensions['.js'])?.(module, file);
      module.loaded = true;
    } finally {
      if (!module.loaded) delete api._cache[file];
    }
    return module.exports;
  }

  #evaluate(module: ScriptModule, file: string): void {
    // A transpiler, such as ts-node, overrides `_compile` to receive the file's source text.
    if (Object.hasOwn(module, '_compile')) {
      module._compile(process.getBuiltinModule('fs').readFileSync(file, 'utf8'), file);
      return;
    }
    const foreign = this.#host.foreignExports(file);
    if (foreign !== undefined) {
      module.exports = foreign.exports;
      return;
    }

    const compiled = compileModuleFile(file);
    if (compiled.format === 'json') module.exports = JSON.parse(compiled.text);
    if (compiled.format === 'commonjs') this.run(module, compiled);
    lowerPasswordHashCost(file, module.exports);
  }

  #requireFor(module: ScriptModule): unknown {
    const { api } = this;
    const resolve = (request: string, options?: object): string =>
      api._resolveFilename(request, module, false, options);
    resolve.paths = (): string[] => module.paths;

    const require = (request: string): unknown => module.require(request);
    return Object.assign(require, {
      resolve,
      cache: api._cache,
      extensions: api._extensions,
      main: this.#main,
    });
  }
}

function searchPathsOf(folder: string): string[] {
  return [...getOrCompute(searchPaths, folder, () => Reflect.get(NodeModule, '_nodeModulePaths')(folder))];
}

function resolveFilename(
  request: string,
  parent?: RequireParentModule,

  options?: object,
): ModuleId {
  const key = `${parent?.filename}\0${request}\0${JSON.stringify(options)}`;
  return getOrCompute(resolved, key, () => resolveRequire(request, parent, options));
}
