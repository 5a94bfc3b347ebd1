// Links the modules named on the command line, and sends its parent the first error, if there is one.

import { pathToFileURL } from 'node:url';
import { linkWithoutRunning } from './link-only.ts';

for (const file of process.argv.slice(2)) {
  const error = await linkWithoutRunning(pathToFileURL(file).href);
  if (error === undefined) continue;

  await new Promise((resolve) => process.send?.(`${file} cannot be loaded: ${String(error)}`, resolve));
  break;
}
process.exit(0);
