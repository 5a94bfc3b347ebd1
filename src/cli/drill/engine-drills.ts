import { HoldfastError } from '../../foundation/std/index.ts';
import { nodesInRole, pauseReplay } from '../../operations/engines/index.ts';
import { type EngineName, usesEngine } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { limits } from './limits.ts';
import type { DrillTarget } from './target.ts';

/** Drills on the engines of `holdfast up --engines`, for the systems that use them. */
export const engineDrills: readonly Drill[] = [
  {
    name: 'database-failover',
    summary: 'kill -9 of the PostgreSQL primary: a replica is promoted, and the old primary follows it',
    // No other node can take writes until the promotion.
    isSpared: false,
    ...needs('postgres'),
    async run(drillTarget) {
      const [primary = ''] = await waitFor(drillTarget, 'postgres', 'primary', (names) => names.length > 0);
      drillTarget.say(`killed the primary: ${primary}`);
      await drillTarget.act('kill', [primary]);
      const isReplaced = ([name]: string[]): boolean => name !== undefined && name !== primary;
      const [successor] = await waitFor(drillTarget, 'postgres', 'primary', isReplaced);
      drillTarget.say(`promoted: ${successor}`);
      await waitFor(drillTarget, 'postgres', 'replica', (names) => names.includes(primary));
    },
  },
  {
    name: 'replica-lag',
    summary: 'one PostgreSQL replica stops replaying, then both do',
    isSpared: true,
    ...needs('postgres'),
    async run(drillTarget) {
      const replicas = await waitFor(drillTarget, 'postgres', 'replica', (names) => names.length > 1);
      for (const group of [replicas.slice(0, 1), replicas]) {
        drillTarget.say(`replay paused: ${group.join(' and ')}`);
        await Promise.all(
          group.map((name) => pauseReplay(drillTarget.dataFolder, name, limits.brokenMs / 2)),
        );
      }
    },
  },
  {
    name: 'cache-node-down',
    summary: 'a Redis primary hangs until its replica takes over, then another one is killed',
    isSpared: true,
    ...needs('redis'),
    async run(drillTarget) {
      const before = await waitFor(drillTarget, 'redis', 'primary', (names) => names.length > 2);
      const [first = '', second = ''] = before;
      drillTarget.say(`paused a primary: ${first}`);
      await drillTarget.act('pause', [first]);
      await waitFor(drillTarget, 'redis', 'primary', (names) =>
        names.some((name) => !before.includes(name)),
      );
      await drillTarget.heal();
      await waitFor(drillTarget, 'redis', 'replica', (names) => names.includes(first));
      drillTarget.say(`killed a primary: ${second}`);
      await drillTarget.act('kill', [second]);
      await drillTarget.pass(limits.brokenMs / 2);
    },
  },
];

export function needs(engine: EngineName): Pick<Drill, 'engine' | 'isFor'> {
  return {
    engine,
    isFor: ({ services }, { processes }) =>
      processes.some((spec) => services.includes(spec.service) && usesEngine(spec, engine)),
  };
}

/** Polls the nodes in a role until they are as expected. Throws `unavailable` if they are not in time. */
export async function waitFor(
  drillTarget: DrillTarget,
  engine: EngineName,
  role: 'primary' | 'replica',
  isExpected: (names: string[]) => boolean,
): Promise<string[]> {
  const endMs = performance.now() + limits.engineWaitMaxMs;
  for (;;) {
    const names = await nodesInRole(drillTarget.dataFolder, engine, role);
    if (isExpected(names)) return names;
    if (performance.now() > endMs) {
      const found = `in service as a ${role}: ${names.join(', ') || 'none'}`;
      throw new HoldfastError(
        'unavailable',
        `${engine} is not as expected (${found}). See: npx holdfast ps`,
      );
    }
    await drillTarget.pass(limits.enginePollMs);
  }
}
