// Loads and links the ES modules named on the command line without running any of them. Sends its parent the
// files that they consist of, and fails as Node would on a syntax error or a missing import.

import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript, stripTypes } from '../../../foundation/typescript/index.ts';
import { linkWithoutRunning } from '../linking/link-only.ts';
import { isModuleFile, lazilyLoadedFiles } from './lazy-imports.ts';

const files = new Set<string>();
/** The entry points, then the modules that are loaded later, which linking does not follow. */
const entries = new Set(process.argv.slice(2).map((file) => pathToFileURL(file).href));

enableTypeScript();
registerHooks({
  load(url, context, next) {
    if (!url.startsWith('file:') || url.includes('/node_modules/')) return next(url, context);
    const file = fileURLToPath(url);
    files.add(file);
    const loaded = next(url, context);
    const text = loaded.source
      ? Buffer.from(loaded.source as string).toString()
      : readFileSync(file, 'utf8');
    if (!/\b(import|require|URL)\s*\(/.test(text)) return loaded;

    const code = loaded.format?.endsWith('-typescript') ? stripTypes(text) : text;
    for (const lazy of lazilyLoadedFiles(code, file)) {
      if (isModuleFile(lazy)) entries.add(pathToFileURL(lazy).href);
      else files.add(lazy);
    }
    return loaded;
  },
});

let failure: unknown;
for (const entry of entries) {
  const error = await linkWithoutRunning(entry);
  failure ??= error;
}
await new Promise((resolve) => process.send?.([...files], resolve));
process.disconnect?.();
if (failure !== undefined) throw failure;
