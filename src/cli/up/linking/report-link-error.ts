// Links the modules named on the command line, and sends its parent the first error, if there is one.

import { pathToFileURL } from 'node:url';
import { enableTypeScript } from '../../../foundation/typescript/index.ts';
import { linkWithoutRunning } from './link-only.ts';

// The gateway has no loader on its command line, and enables it for the modules of its routes.
enableTypeScript();

for (const file of process.argv.slice(2)) {
  const error = await linkWithoutRunning(pathToFileURL(file).href);
  if (error === undefined) continue;

  await new Promise((resolve) => process.send?.(`${file} cannot be loaded: ${String(error)}`, resolve));
  break;
}
process.exit(0);
