// Runs a service that a config lists as `{ module: './orders.ts' }`, in place of a main.ts of its own.

import { runService } from '../../application/service/index.ts';
import { faultsAllowedBy, nodeHost } from '../../foundation/host/node/index.ts';
import { importServiceDefinition } from './definition.ts';

const definition = await importServiceDefinition((url) => import(url));
await runService(definition, { host: nodeHost({ faultsAllowed: faultsAllowedBy(process.env) }) });
