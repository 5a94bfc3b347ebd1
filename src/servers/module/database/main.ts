// Carries out a command of `holdfast db` for one `module` service after the other, so that Holdfast is loaded
// only once. Each message has the variables that differ from those of the service before.

import { on } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { databaseReportOf } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { importServiceDefinition } from '../definition.ts';

process.once('disconnect', () => process.exit(0));

for await (const [changes] of on(process, 'message')) {
  for (const [name, value] of Object.entries<string | null>(changes)) {
    if (value === null) delete process.env[name];
    else process.env[name] = value;
  }

  const givenVariables = { ...process.env };
  const definition = await importServiceDefinition((url) => import(url));
  process.send?.({ type: 'database', report: { kind: 'started' } });

  const command = process.env.HOLDFAST_DATABASE_COMMAND ?? '';
  const report = await databaseReportOf(command, definition, nodeHost({ faultsAllowed: false }));

  // A variable that a module has set, such as DATABASE_URL, must not reach the next service.
  const isIdle = isDeepStrictEqual({ ...process.env }, givenVariables);
  await new Promise((resolve) => process.send?.({ type: 'database', report, isIdle }, resolve));
  if (!isIdle) process.exit(0);
}
