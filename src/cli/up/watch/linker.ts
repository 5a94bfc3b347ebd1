import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { type LoadHookSync, type ModuleHooks, type ResolveHookSync, registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript, stripTypes } from '../../../foundation/typescript/index.ts';
import { linkWithoutRunning } from '../linking/link-only.ts';
import { isModuleFile, lazilyLoadedFiles } from './lazy-imports.ts';

/** Loads and links modules without running any of them, and learns which files they consist of. */
export class ModuleLinker implements Disposable {
  /** The files that were loaded, in order. Packages are left out. */
  readonly loadedFiles: string[] = [];
  readonly #isIgnored: (url: string) => boolean;
  readonly #hooks: ModuleHooks;
  /** The files that each file loads. */
  readonly #imports = new Map<string, Set<string>>();
  /** The entry points, then the modules that are loaded later, which linking does not follow. */
  #entries = new Set<string>();

  constructor(isIgnored: (url: string) => boolean = () => false) {
    this.#isIgnored = isIgnored;
    enableTypeScript();
    this.#hooks = registerHooks({ resolve: this.#resolve, load: this.#load });
  }

  /** Resolves to the first error, as `linkWithoutRunning` gives it, and the module that has it. */
  async link(modules: readonly string[]): Promise<{ entry: string; error: unknown } | undefined> {
    this.#entries = new Set(modules);

    let failure: { entry: string; error: unknown } | undefined;
    for (const entry of this.#entries) {
      const error = await linkWithoutRunning(pathToFileURL(entry).href);
      if (error !== undefined) failure ??= { entry, error };
    }
    return failure;
  }

  /** Returns these linked modules, and all the files that they load. */
  filesOf(modules: readonly string[]): string[] {
    const files = new Set(modules.map((file) => (existsSync(file) ? realpathSync(file) : file)));
    for (const file of files) {
      for (const imported of this.#imports.get(file) ?? []) files.add(imported);
    }
    return [...files];
  }

  [Symbol.dispose](): void {
    this.#hooks.deregister();
  }

  #isEditable(url: string): boolean {
    return url.startsWith('file:') && !url.includes('/node_modules/') && !this.#isIgnored(url);
  }

  #addImport(importer: string, file: string): void {
    this.#imports.set(importer, (this.#imports.get(importer) ?? new Set<string>()).add(file));
  }

  readonly #resolve: ResolveHookSync = (specifier, context, next) => {
    const { parentURL = '' } = context;
    if (!this.#isEditable(parentURL)) return next(specifier, context);

    const noteImport = (url: string): void => {
      if (this.#isEditable(url)) this.#addImport(fileURLToPath(parentURL), fileURLToPath(url));
    };
    try {
      const resolved = next(specifier, context);
      noteImport(resolved.url);
      return resolved;
    } catch (error) {
      // A missing file is listed too, so that the watcher notices when it appears.
      if (specifier.startsWith('.')) noteImport(new URL(specifier, parentURL).href);
      throw error;
    }
  };

  readonly #load: LoadHookSync = (url, context, next) => {
    const loaded = next(url, context);
    if (!this.#isEditable(url)) return loaded;

    const file = fileURLToPath(url);
    this.loadedFiles.push(file);
    const text = loaded.source
      ? Buffer.from(loaded.source as string).toString()
      : readFileSync(file, 'utf8');
    if (!/\b(import|require|URL)\s*\(/.test(text)) return loaded;

    const code = loaded.format?.endsWith('-typescript') ? stripTypes(text) : text;
    for (const lazy of lazilyLoadedFiles(code, file)) {
      this.#addImport(file, lazy);
      if (isModuleFile(lazy)) this.#entries.add(lazy);
    }
    return loaded;
  };
}
