import type { ResolvedSystem, Topology } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { databaseEngineDrills } from './engine-drills.ts';
import { limits } from './limits.ts';
import type { DrilledProcess, DrillTarget } from './target.ts';
import { transactionDrills } from './transaction-drills.ts';

const processes: readonly Drill[] = [
  {
    name: 'kill',
    summary: 'kill -9 of one instance after the other, each when the one before is back',
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      for (const { instance } of await target.spared()) {
        await killAndRecover(target, [instance], `killed: ${instance}`);
      }
    },
  },
  {
    name: 'kill-all',
    summary: 'kill -9 of everything at once, twice, as in a power cut',
    isSpared: false,
    isFor: () => true,
    async run(target) {
      const all = target.instances.map(({ instance }) => instance);
      for (const time of ['', ' again']) {
        await killAndRecover(target, all, `killed at once${time}: all ${all.length} instances`);
      }
    },
  },
  {
    name: 'pause',
    summary: 'an instance hangs: its connections stay open, and it does not respond',
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      const victims = await target.victims();
      target.say(`hangs: ${listed(victims)}`);
      await target.act('pause', namesOf(victims));
      await target.pass(limits.brokenMs);
    },
  },
  {
    name: 'rolling-restart',
    summary: 'instances are restarted one at a time, as in a deployment',
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      for (const { instance } of await target.spared()) {
        target.say(`restarted: ${instance}`);
        await target.act('restart', [instance]);
        await target.pass(limits.betweenMs);
      }
    },
  },
  {
    name: 'leader-storm',
    summary: 'the leader is killed, four times in a row',
    isSpared: true,
    isFor: ({ drill }) => drill?.leader !== undefined,
    async run(target) {
      for (let count = 0; count < 4; count++) {
        const leader = await target.leader();
        await killAndRecover(target, [leader], `killed the leader: ${leader}`);
      }
    },
  },
  {
    name: 'registry-down',
    summary: 'the registry is down for longer than its lease TTL',
    isSpared: true,
    isFor: (_, topology) => topology.processes.some(({ role }) => role === 'registry'),
    async run(target) {
      target.say('stopped: the registry');
      await target.act('stop', ['registry']);
      await target.pass(limits.outageMs);
    },
  },
];

const machines: readonly Drill[] = [
  {
    name: 'slow-link',
    summary: `${limits.slowLinkMs} ms of latency is added to all traffic of an instance`,
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      const victims = await target.victims();
      target.say(`slow links: ${listed(victims)}`);
      await target.impose(target.between(victims, { delayMs: limits.slowLinkMs }));
      await target.pass(limits.brokenMs);
    },
  },
  {
    name: 'lossy-link',
    summary: 'the network links of an instance fail repeatedly',
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      const victims = await target.victims();
      const loss = target.between(victims, { drop: true });
      target.say(`flapping links: ${listed(victims)}`);
      // The links flap, because real packet loss comes in bursts (Gilbert, 1960).
      const endMs = performance.now() + limits.brokenMs;
      while (performance.now() < endMs) {
        await target.impose(loss);
        await target.pass(limits.lossMs);
        await target.impose({});
        await target.pass(limits.soundMs);
      }
    },
  },
  {
    name: 'partition',
    summary: 'an instance is cut off from the rest of its system',
    isSpared: true,
    isFor: hasSpares,
    async run(target) {
      const group = await target.cutOff();
      target.say(`cut off from the others: ${listed(group)}`);
      await target.impose(target.between(group, { drop: true }));
      await target.pass(limits.brokenMs);
    },
  },
  {
    name: 'disk-full',
    summary: 'the disk of an instance is full',
    isSpared: true,
    isFor: keepsData,
    async run(target) {
      const victims = await target.victims(target.system.drill?.stores);
      target.say(`disk full: ${listed(victims)}`);
      await target.afflict(victims, { kind: 'disk', full: true });
      await target.pass(limits.brokenMs);
    },
  },
  {
    name: 'clock-jump',
    summary: 'the clock of an instance jumps an hour ahead, then an hour back',
    isSpared: true,
    isFor: keepsData,
    async run(target) {
      const victims = await target.victims(target.system.drill?.stores);
      for (const [offsetMs, where] of [
        [limits.clockJumpMs, 'ahead'],
        [-limits.clockJumpMs, 'behind'],
      ] as const) {
        target.say(`clock an hour ${where}: ${listed(victims)}`);
        await target.afflict(victims, { kind: 'clock', offsetMs });
        await target.pass(limits.brokenMs / 2);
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
      async run(target) {
        target.say(`stopped: ${service}`);
        await target.act('stop', [service]);
        await target.pass(limits.brokenMs);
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
    ...databaseEngineDrills,
    ...transactionDrills,
    ...outages.map(portable),
  ].filter((each) => each.isFor(system, topology));
}

async function killAndRecover(target: DrillTarget, names: readonly string[], text: string): Promise<void> {
  target.say(text);
  await target.act('kill', names);
  await target.heal();
  await target.pass(limits.betweenMs);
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
