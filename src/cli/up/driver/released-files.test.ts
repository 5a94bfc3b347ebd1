import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';

// A supervisor keeps running while a new release is installed, and then starts these files of that release.
// Never remove one. tools/upgrade/running-supervisor.soak.ts tries that with the released supervisors.
it.each([
  'src/cli/bin.mjs',
  'src/cli/preload.mjs',
  'src/cli/up/inspect/preload.ts',
  'src/cli/up/linking/report-link-error.ts',
  'src/cli/up/watch/link.ts',
  'src/cli/up/watch/print-routes.ts',
  'src/entries/register/index.ts',
  'src/operations/engines/node.ts',
  'src/servers/collector/main.ts',
  'src/servers/command/main.ts',
  'src/servers/console/main.ts',
  'src/servers/gateway/main.ts',
  'src/servers/module/main.ts',
  'src/servers/registry/main.ts',
  'systems/barbershop/analytics/main.ts',
  'systems/barbershop/authen/main.ts',
  'systems/barbershop/booking/main.ts',
  'systems/barbershop/chat/main.ts',
  'systems/echo/service-a/main.ts',
  'systems/echo/service-b/main.ts',
  'systems/kvs/replica/main.ts',
  'systems/toystore/catalog/main.ts',
  'systems/toystore/front-end/main.ts',
  'systems/toystore/order/main.ts',
])('keeps %s, by which a released supervisor starts a process', (file) => {
  expect(existsSync(new URL(`../../../../${file}`, import.meta.url))).toBe(true);
});
