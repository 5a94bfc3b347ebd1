import fs from 'node:fs';

/** Where tests mostly wait for sockets, leases and timeouts, so that a worker's core would be idle. */
const patterns = [
  'src/network/{calls,registry}/**/*',
  'src/servers/{gateway,registry}/**/*',
  'src/application/{background,events,jobs,service}/**/*',
  'src/storage/database/postgres/**/*',
  'src/cli/drill/{run,systems}.*',
  'src/cli/tests/{app,crash,development,drill,rotation,slow-operations,stopping,transactions-console}.*',
  'src/verification/simulate/programs/interruption.*',
  'systems/barbershop/acceptance/{managed,month}.*',
  'systems/barbershop/chat/{outage,sockets,user-changes}.*',
  'systems/kvs/survival/{disk-full,hostile-peer}.*',
  'systems/toystore/{catalog/contract,order/given-up,load/command}.*',
  'systems/toystore/front-end/*.e2e.*',
];

/** The test files with one of these endings that mostly wait, relative to `root`. */
export function findWaitingTestFiles(root: string, endings: readonly string[]): readonly string[] {
  return fs
    .globSync(patterns, { cwd: root })
    .filter((file) => endings.some((ending) => file.endsWith(ending)) && !file.includes('.solo.'))
    .map((file) => file.replaceAll('\\', '/'));
}
