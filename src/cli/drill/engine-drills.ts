import { HoldfastError } from '../../foundation/std/index.ts';
import { databaseNodesInRole, pauseWalReplay } from '../../operations/engines/index.ts';
import { type EngineName, usesEngine } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { limits } from './limits.ts';
import type { DrillTarget } from './target.ts';

/**
 * Drills on the database engines (PostgreSQL and Redis) of `holdfast up --engines`, for the systems that use
 * them.
 */
export const databaseEngineDrills: readonly Drill[] = [
  {
    name: 'database-failover',
    summary: 'kill -9 of the PostgreSQL primary: a replica is promoted, and the old primary follows it',
    // No node accepts writes until a replica has been promoted, so clients may see errors.
    isSpared: false,
    ...drillConditionForEngine('postgres'),
    async run(target) {
      const [primary = ''] = await waitForDatabaseNodes(
        target,
        'postgres',
        'primary',
        (names) => names.length > 0,
      );
      target.say(`killed the primary: ${primary}`);
      await target.act('kill', [primary]);
      const isReplaced = ([name]: string[]): boolean => name !== undefined && name !== primary;
      const [successor] = await waitForDatabaseNodes(target, 'postgres', 'primary', isReplaced);
      target.say(`promoted: ${successor}`);
      await waitForDatabaseNodes(target, 'postgres', 'replica', (names) => names.includes(primary));
    },
  },
  {
    name: 'replica-lag',
    summary: 'one PostgreSQL replica stops replaying, then both do',
    isSpared: true,
    ...drillConditionForEngine('postgres'),
    async run(target) {
      const replicas = await waitForDatabaseNodes(
        target,
        'postgres',
        'replica',
        (names) => names.length > 1,
      );
      for (const group of [replicas.slice(0, 1), replicas]) {
        target.say(`replay paused: ${group.join(' and ')}`);
        await Promise.all(
          group.map((name) => pauseWalReplay(target.dataFolder, name, limits.brokenMs / 2)),
        );
      }
    },
  },
  {
    name: 'cache-node-down',
    summary: 'a Redis primary hangs until its replica takes over, then another one is killed',
    isSpared: true,
    ...drillConditionForEngine('redis'),
    async run(target) {
      const before = await waitForDatabaseNodes(target, 'redis', 'primary', (names) => names.length > 2);
      const [first = '', second = ''] = before;
      target.say(`paused a primary: ${first}`);
      await target.act('pause', [first]);
      await waitForDatabaseNodes(target, 'redis', 'primary', (names) =>
        names.some((name) => !before.includes(name)),
      );
      await target.heal();
      await waitForDatabaseNodes(target, 'redis', 'replica', (names) => names.includes(first));
      target.say(`killed a primary: ${second}`);
      await target.act('kill', [second]);
      await target.pass(limits.brokenMs / 2);
    },
  },
];

export function drillConditionForEngine(engine: EngineName): Pick<Drill, 'engine' | 'isFor'> {
  return {
    engine,
    isFor: ({ services }, { processes }) =>
      processes.some((spec) => services.includes(spec.service) && usesEngine(spec, engine)),
  };
}

/**
 * Polls the database nodes that have a given role until they are in the expected state. Throws `unavailable`
 * on timeout.
 */
export async function waitForDatabaseNodes(
  target: DrillTarget,
  engine: EngineName,
  role: 'primary' | 'replica',
  isExpected: (names: string[]) => boolean,
): Promise<string[]> {
  let names: string[] = [];
  const check = async (): Promise<boolean> => {
    names = await databaseNodesInRole(target.dataFolder, engine, role);
    return isExpected(names);
  };
  if (await target.poll(check, limits.engineWaitMaxMs, limits.enginePollMs)) return names;
  const found = `in service as a ${role}: ${names.join(', ') || 'none'}`;
  throw new HoldfastError('unavailable', `${engine} is not as expected (${found}). See: npx holdfast ps`);
}
