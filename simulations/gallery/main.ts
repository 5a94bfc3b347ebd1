// Shows how the bug of one application is found: `holdfast node simulations/gallery/main.ts lost-update`.
// With FIXED=true it runs the corrected version, and with DATABASE_URL on PostgreSQL.

import { buggyExampleApps, simulateBuggyExampleApp } from './gallery.ts';

const { FIXED, DATABASE_URL: postgres } = process.env;
const app = buggyExampleApps.find(({ name }) => name === process.argv[2]);
if (app === undefined)
  console.error(`Name one of: ${buggyExampleApps.map(({ name }) => name).join(', ')}.`);
else {
  const run = simulateBuggyExampleApp(app.name, { isFixed: FIXED === 'true', seeds: 200, postgres });
  console.log(await run.catch((error: Error) => error.message));
}
