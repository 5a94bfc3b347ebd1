// Loads and links the ES modules named on the command line without running any of them. Sends its parent the
// files that they consist of, and fails as Node would on a syntax error or a missing import.

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript, stripTypes } from '../../../foundation/typescript/index.ts';
import { linkWithoutRunning } from '../linking/link-only.ts';
import { isModuleFile, lazilyLoadedFiles } from './lazy-imports.ts';

// With this flag, the parent gets one list of files for each module, and otherwise one list for all.
const wantsEach = process.argv[2] === '--each';
const named = process.argv.slice(wantsEach ? 3 : 2);

/** The entry points, then the modules that are loaded later, which linking does not follow. */
const entries = new Set(named);
/** The files that each file loads. Packages are left out. */
const imports = new Map<string, Set<string>>();

const isEditable = (url: string): boolean => url.startsWith('file:') && !url.includes('/node_modules/');

function addImport(importer: string, file: string): void {
  imports.set(importer, (imports.get(importer) ?? new Set<string>()).add(file));
}

function filesOf(modules: readonly string[]): string[] {
  const files = new Set(modules.map((file) => (existsSync(file) ? realpathSync(file) : file)));
  for (const file of files) {
    for (const imported of imports.get(file) ?? []) files.add(imported);
  }
  return [...files];
}

enableTypeScript();
registerHooks({
  resolve(specifier, context, next) {
    const { parentURL = '' } = context;
    const noteImport = (url: string): void => {
      if (isEditable(parentURL) && isEditable(url)) addImport(fileURLToPath(parentURL), fileURLToPath(url));
    };

    try {
      const resolved = next(specifier, context);
      noteImport(resolved.url);
      return resolved;
    } catch (error) {
      // A missing file is listed too, so that the parent notices when it appears.
      if (specifier.startsWith('.') && isEditable(parentURL))
        noteImport(new URL(specifier, parentURL).href);
      throw error;
    }
  },
  load(url, context, next) {
    const loaded = next(url, context);
    if (!isEditable(url)) return loaded;

    const file = fileURLToPath(url);
    const text = loaded.source
      ? Buffer.from(loaded.source as string).toString()
      : readFileSync(file, 'utf8');
    if (!/\b(import|require|URL)\s*\(/.test(text)) return loaded;

    const code = loaded.format?.endsWith('-typescript') ? stripTypes(text) : text;
    for (const lazy of lazilyLoadedFiles(code, file)) {
      addImport(file, lazy);
      if (isModuleFile(lazy)) entries.add(lazy);
    }
    return loaded;
  },
});

let failure: unknown;
for (const entry of entries) {
  const error = await linkWithoutRunning(pathToFileURL(entry).href);
  failure ??= error;
}

const lists = wantsEach ? named.map((file) => filesOf([file])) : filesOf(named);
await new Promise((resolve) => process.send?.(lists, resolve));
process.disconnect?.();
if (typeof failure === 'string') {
  process.stderr.write(failure);
  process.exitCode = 1;
} else if (failure !== undefined) {
  throw failure;
}
