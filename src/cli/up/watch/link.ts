// Loads and links the ES module named on the command line without running any of it. Sends its parent the
// files that the module consists of, and fails as Node would on a syntax error or a missing import.

import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript, stripTypes } from '../../../foundation/typescript/index.ts';
import { lazilyLoadedFiles } from './lazy-imports.ts';

const files = new Set<string>();
/** The entry point, then the targets of `import()` and `require()`, which linking does not follow. */
const entries = new Set([pathToFileURL(process.argv[2] ?? '').href]);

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
    if (!/\b(import|require)\s*\(/.test(text)) return loaded;

    const code = loaded.format?.endsWith('-typescript') ? stripTypes(text) : text;
    for (const lazy of lazilyLoadedFiles(code, file)) {
      if (/\.[cm]?[jt]sx?$/.test(lazy)) entries.add(pathToFileURL(lazy).href);
      else files.add(lazy);
    }
    return loaded;
  },
});

const source = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;
let failure: unknown;
for (const entry of entries) {
  // Node links all modules before it runs the first, and the first one here throws, so none of the user's
  // code runs.
  const imports = [source('throw "linked"'), entry].map((url) => `import ${JSON.stringify(url)};`);
  const thrown: unknown = await import(source(imports.join(''))).catch((error: unknown) => error);
  if (thrown !== 'linked') failure ??= thrown;
}
await new Promise((resolve) => process.send?.([...files], resolve));
process.disconnect?.();
if (failure !== undefined) throw failure;
