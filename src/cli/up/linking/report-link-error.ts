// Links the modules named on the command line, and sends its parent the first error, if there is one.

import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { enableTypeScript } from '../../../foundation/typescript/index.ts';
import { linkWithoutRunning } from './link-only.ts';

// The gateway has no loader on its command line, and enables it for the modules of its routes.
enableTypeScript();

const loadedFiles: string[] = [];
registerHooks({
  load(url, context, next) {
    if (url.startsWith('file:')) loadedFiles.push(fileURLToPath(url));
    return next(url, context);
  },
});

for (const file of process.argv.slice(2)) {
  const error = await linkWithoutRunning(pathToFileURL(file).href);
  if (error === undefined) continue;

  const suspects = loadedFiles.toReversed();
  // The installation may be so broken that the code that locates the error does not load either.
  const text = await import('./describe-link-error.ts')
    .then(({ describeLinkError }) => describeLinkError(file, error, suspects))
    .catch(() => `${file} cannot be loaded: ${String(error)}`);
  await new Promise((resolve) => process.send?.(text, resolve));
  break;
}
process.exit(0);
