// Loads and links the ES module named on the command line without running any of it. Sends its parent the
// files that the module consists of, and fails as Node would on a syntax error or a missing import.

import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript, resolveSourceFile } from '../../../foundation/typescript/index.ts';

const files = new Set<string>();
/** The entry point, then the targets of `import('./literal')`, which linking does not follow. */
const entries = new Set([pathToFileURL(process.argv[2] ?? '').href]);

enableTypeScript();
registerHooks({
  load(url, context, next) {
    if (!url.startsWith('file:') || url.includes('/node_modules/')) return next(url, context);
    files.add(fileURLToPath(url));
    const loaded = next(url, context);
    const code = String(loaded.source).replace(/^\s*(\/\/|\/?\*).*/gm, '');
    for (const [, lazy = ''] of code.matchAll(/\bawait import\(['"]([^'"]+)['"]\)/g)) {
      const target = resolveSourceFile(lazy, fileURLToPath(url));
      if (target !== undefined) entries.add(pathToFileURL(target).href);
      else if (/^\..*\.[cm]?[jt]s$/.test(lazy)) entries.add(new URL(lazy, url).href);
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
