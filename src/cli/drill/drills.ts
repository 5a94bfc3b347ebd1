import type { ResolvedSystem, Topology } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { engineDrills } from './engine-drills.ts';
import { limits } from './limits.ts';
import type { DrilledProcess } from './target.ts';
import { transactionDrills } from './transaction-drills.ts';

const processes: readonly Drill[] = [
  {
    name: 'kill',
    summary: 'kill -9 of one instance after the other, each when the one before is back',
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      for (const { instance } of await drillTarget.spared()) {
        drillTarget.say(`killed: ${instance}`);
        await drillTarget.act('kill', [instance]);
        await drillTarget.heal();
        await drillTarget.pass(limits.betweenMs);
      }
    },
  },
  {
    name: 'kill-all',
    summary: 'kill -9 of everything at once, twice, as in a power cut',
    isSpared: false,
    isFor: () => true,
    async run(drillTarget) {
      const all = drillTarget.instances.map(({ instance }) => instance);
      for (const time of ['', ' again']) {
        drillTarget.say(`killed at once${time}: all ${all.length} instances`);
        await drillTarget.act('kill', all);
        await drillTarget.heal();
        await drillTarget.pass(limits.betweenMs);
      }
    },
  },
  {
    name: 'pause',
    summary: 'an instance hangs: its connections stay open, and it does not respond',
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      const victims = await drillTarget.victims();
      drillTarget.say(`hangs: ${listed(victims)}`);
      await drillTarget.act('pause', namesOf(victims));
      await drillTarget.pass(limits.brokenMs);
    },
  },
  {
    name: 'rolling-restart',
    summary: 'instances are restarted one at a time, as in a deployment',
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      for (const { instance } of await drillTarget.spared()) {
        drillTarget.say(`restarted: ${instance}`);
        await drillTarget.act('restart', [instance]);
        await drillTarget.pass(limits.betweenMs);
      }
    },
  },
  {
    name: 'leader-storm',
    summary: 'the leader is killed, four times in a row',
    isSpared: true,
    isFor: ({ drill }) => drill?.leader !== undefined,
    async run(drillTarget) {
      for (let count = 0; count < 4; count++) {
        const leader = await drillTarget.leader();
        drillTarget.say(`killed the leader: ${leader}`);
        await drillTarget.act('kill', [leader]);
        await drillTarget.heal();
        await drillTarget.pass(limits.betweenMs);
      }
    },
  },
  {
    name: 'registry-down',
    summary: 'the registry is down for longer than its lease TTL',
    isSpared: true,
    isFor: (_, topology) => topology.processes.some(({ role }) => role === 'registry'),
    async run(drillTarget) {
      drillTarget.say('stopped: the registry');
      await drillTarget.act('stop', ['registry']);
      await drillTarget.pass(limits.outageMs);
    },
  },
];

const machines: readonly Drill[] = [
  {
    name: 'slow-link',
    summary: `${limits.slowLinkMs} ms of latency is added to all traffic of an instance`,
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      const victims = await drillTarget.victims();
      drillTarget.say(`slow links: ${listed(victims)}`);
      await drillTarget.impose(drillTarget.between(victims, { delayMs: limits.slowLinkMs }));
      await drillTarget.pass(limits.brokenMs);
    },
  },
  {
    name: 'lossy-link',
    summary: 'the network links of an instance fail repeatedly',
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      const victims = await drillTarget.victims();
      const loss = drillTarget.between(victims, { drop: true });
      drillTarget.say(`flapping links: ${listed(victims)}`);
      // Loss comes in bursts (Gilbert, 1960).
      const endMs = performance.now() + limits.brokenMs;
      while (performance.now() < endMs) {
        await drillTarget.impose(loss);
        await drillTarget.pass(limits.lossMs);
        await drillTarget.impose({});
        await drillTarget.pass(limits.soundMs);
      }
    },
  },
  {
    name: 'partition',
    summary: 'an instance is cut off from the rest of its system',
    isSpared: true,
    isFor: hasSpares,
    async run(drillTarget) {
      const group = await drillTarget.cutOff();
      drillTarget.say(`cut off from the others: ${listed(group)}`);
      await drillTarget.impose(drillTarget.between(group, { drop: true }));
      await drillTarget.pass(limits.brokenMs);
    },
  },
  {
    name: 'disk-full',
    summary: 'the disk of an instance is full',
    isSpared: true,
    isFor: keepsData,
    async run(drillTarget) {
      const victims = await drillTarget.victims(drillTarget.system.drill?.stores);
      drillTarget.say(`disk full: ${listed(victims)}`);
      await drillTarget.afflict(victims, { kind: 'disk', full: true });
      await drillTarget.pass(limits.brokenMs);
    },
  },
  {
    name: 'clock-jump',
    summary: 'the clock of an instance jumps an hour ahead, then an hour back',
    isSpared: true,
    isFor: keepsData,
    async run(drillTarget) {
      const victims = await drillTarget.victims(drillTarget.system.drill?.stores);
      for (const [offsetMs, where] of [
        [limits.clockJumpMs, 'ahead'],
        [-limits.clockJumpMs, 'behind'],
      ] as const) {
        drillTarget.say(`clock an hour ${where}: ${listed(victims)}`);
        await drillTarget.afflict(victims, { kind: 'clock', offsetMs });
        await drillTarget.pass(limits.brokenMs / 2);
      }
    },
  },
];

/** Returns a system's drills: the platform's, and a `-down` drill for each outage that it declares. */
export function drillsFor(system: ResolvedSystem, topology: Topology): readonly Drill[] {
  if (system.drill === undefined) return [];
  const outages = Object.entries(system.drill.outages ?? {}).map(
    ([name, service]): Drill => ({
      name,
      summary: `${service} is down for a while, and has no fallback`,
      isSpared: false,
      isFor: () => true,
      async run(drillTarget) {
        drillTarget.say(`stopped: ${service}`);
        await drillTarget.act('stop', [service]);
        await drillTarget.pass(limits.brokenMs);
      },
    }),
  );
  // Network, disk and clock faults are injected inside a service, which a `command` service cannot do.
  const hasCommand = topology.processes.some(({ service, program }) => {
    return program?.command !== undefined && system.services.includes(service);
  });
  return [
    ...processes.map(portable),
    ...(hasCommand ? [] : machines),
    ...engineDrills,
    ...transactionDrills,
    ...outages.map(portable),
  ].filter((each) => each.isFor(system, topology));
}

const portable = (drill: Drill): Drill => ({ ...drill, isPortable: true });

/** Whether any service of the system has more than one instance. */
function hasSpares({ services }: ResolvedSystem, topology: Topology): boolean {
  return services.some((name) => countOf(name, topology) > 1);
}

function keepsData({ drill }: ResolvedSystem, topology: Topology): boolean {
  return drill?.stores?.some((name) => countOf(name, topology) > 1) ?? false;
}

function countOf(name: string, { processes: all }: Topology): number {
  return all.filter(({ service }) => service === name).length;
}

const namesOf = (rows: readonly DrilledProcess[]): readonly string[] =>
  rows.map(({ instance }) => instance);

function listed(rows: readonly DrilledProcess[]): string {
  const names = namesOf(rows);
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
