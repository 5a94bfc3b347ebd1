// Runs a service that a config lists as `{ module: './orders.ts' }`, in place of a main.ts of its own.

import { pathToFileURL } from 'node:url';
import { runService, type ServiceDefinition } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { enableTypeScript } from '../../foundation/typescript/index.ts';

enableTypeScript();

const { HOLDFAST_MODULE: file = '', HOLDFAST_SERVICE: name } = process.env;
const { default: definition } = (await import(pathToFileURL(file).href)) as { default?: ServiceDefinition };
if (typeof definition !== 'object' || typeof definition?.name !== 'string') {
  process.stderr.write(`${file} exports no service. Write: export default defineService({ ... })\n`);
  process.exit(2);
}
// The config's name overrides the definition's, because routes and callers use that one.
await runService(
  { ...definition, name: name ?? definition.name },
  { host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }) },
);
