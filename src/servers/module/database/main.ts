// Carries out a command of `holdfast db` for one `module` service after the other, so that Holdfast is loaded
// only once. Each message has the variables that differ from those of the service before.

import { on } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { databaseReportOf } from '../../../application/service/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { importServiceDefinition } from '../definition.ts';
import { watchOwnVariables } from './own-variables.ts';

process.once('disconnect', () => process.exit(0));

let ownReadCount = 0;
watchOwnVariables(() => ownReadCount++);

for await (const [changes] of on(process, 'message')) {
  for (const [name, value] of Object.entries<string | null>(changes)) {
    if (value === null) delete process.env[name];
    else process.env[name] = value;
  }

  const givenVariables = { ...process.env };
  let hasReadOwnVariable = false;
  const definition = await importServiceDefinition(async (url) => {
    const countBefore = ownReadCount;
    const module = await import(url);
    hasReadOwnVariable = ownReadCount > countBefore;
    return module;
  });
  process.send?.({ type: 'database', report: { kind: 'started' } });

  const command = process.env.HOLDFAST_DATABASE_COMMAND ?? '';
  const report = await databaseReportOf(command, definition, nodeHost({ faultsAllowed: false }));

  // A variable that a module has set, such as DATABASE_URL, must not reach the next service. Neither must
  // a module that has read this service's own variables, since it is loaded only once.
  const isIdle = !hasReadOwnVariable && isDeepStrictEqual({ ...process.env }, givenVariables);
  await new Promise((resolve) => process.send?.({ type: 'database', report, isIdle }, resolve));
  if (!isIdle) process.exit(0);
}
