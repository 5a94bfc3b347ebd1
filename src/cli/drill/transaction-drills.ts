import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { ResolvedSystem } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { needs, waitFor } from './engine-drills.ts';
import { limits } from './limits.ts';
import type { DrillTarget } from './target.ts';

const hasTransactions = ({ drill }: ResolvedSystem): boolean => drill?.transactions !== undefined;
const common = { isSpared: false, isTransactional: true, isFor: hasTransactions };

/** Drills that interrupt a two-phase commit which the gateway coordinates. */
export const transactionDrills: readonly Drill[] = [
  {
    name: 'coordinator-kill',
    summary: 'kill -9 of the gateway between prepare and commit',
    ...common,
    run: (drillTarget) => interrupt(drillTarget, () => kill(drillTarget, ['gateway'])),
  },
  {
    name: 'participant-kill',
    summary: 'kill -9 of the participants that have voted',
    ...common,
    run: (drillTarget) =>
      interrupt(drillTarget, () => kill(drillTarget, participantsOf(drillTarget).slice(0, -1))),
  },
  {
    name: 'transaction-kill-all',
    summary: 'kill -9 of the gateway and all participants between prepare and commit',
    ...common,
    run: (drillTarget) =>
      interrupt(drillTarget, () => kill(drillTarget, ['gateway', ...participantsOf(drillTarget)])),
  },
  {
    name: 'transaction-failover',
    summary: 'kill -9 of the PostgreSQL primary between prepare and commit',
    ...common,
    engine: 'postgres',
    isFor: (system, topology) => hasTransactions(system) && needs('postgres').isFor(system, topology),
    async run(drillTarget) {
      const [primary = ''] = await waitFor(drillTarget, 'postgres', 'primary', (names) => names.length > 0);
      const promotion = () =>
        waitFor(drillTarget, 'postgres', 'primary', ([name = primary]) => name !== primary);
      await interrupt(drillTarget, () => kill(drillTarget, [primary]), promotion);
      await waitFor(drillTarget, 'postgres', 'replica', (names) => names.includes(primary));
    },
  },
];

const participantsOf = ({ system }: DrillTarget): readonly string[] =>
  must(system.drill?.transactions, 'a system with transactions').participants;

async function kill(drillTarget: DrillTarget, names: readonly string[]): Promise<void> {
  drillTarget.say(`killed: ${names.join(', ')}`);
  await drillTarget.act('kill', names);
}

/**
 * Pauses the last participant, so that the others stay prepared until its prepare times out, and injects a
 * fault meanwhile. Throws if a lock from before the fault is still held 10 s after recovery.
 */
async function interrupt(
  drillTarget: DrillTarget,
  harm: () => Promise<void>,
  recovery?: () => Promise<unknown>,
): Promise<void> {
  const participants = participantsOf(drillTarget);
  const [voter = '', last = ''] = participants.slice(-2);
  drillTarget.say(`hangs before its vote: ${last}`);
  await drillTarget.act('pause', [last]);
  const isPrepared = async (): Promise<boolean> =>
    (await lockAgesMs(drillTarget, [voter])).some(
      (ageMs) => ageMs > limits.preparedMs && ageMs < limits.lockSampleMs,
    );
  await within(drillTarget, isPrepared, `No transaction was prepared at ${voter}`);
  await harm();
  const brokenAtMs = performance.now();
  // It is not paused any more if it was killed too.
  await drillTarget.act('resume', [last]).catch(() => {});
  await recovery?.();
  await drillTarget.heal();
  const backAtMs = performance.now();
  // An instance reports no lock until its first sample.
  await drillTarget.pass(limits.lockSampleMs);
  const isReleased = async (): Promise<boolean> => {
    const oldMs = performance.now() - brokenAtMs - limits.lockSampleMs;
    return (await lockAgesMs(drillTarget, participants)).every((ageMs) => ageMs <= oldMs);
  };
  await within(drillTarget, isReleased, 'Prepared records were not released', backAtMs);
  const tookS = ((performance.now() - backAtMs) / 1_000).toFixed(1);
  drillTarget.say(`released within ${tookS} s of the return: all prepared records`);
}

async function within(
  drillTarget: DrillTarget,
  isDone: () => Promise<boolean>,
  problem: string,
  startMs = performance.now(),
): Promise<void> {
  while (!(await isDone())) {
    if (performance.now() - startMs > limits.releaseMaxMs)
      throw new HoldfastError('deadline_exceeded', `${problem} within ${limits.releaseMaxMs / 1_000} s.`);
    await drillTarget.pass(limits.pollMs);
  }
}

/** Returns the age of the oldest lock as each instance last sampled it, or NaN if it reports none. */
function lockAgesMs(drillTarget: DrillTarget, services: readonly string[]): Promise<number[]> {
  const instances = drillTarget.instances.filter(({ service }) => services.includes(service));
  return Promise.all(
    instances.map(async (instance) => {
      const metrics = await drillTarget.metricsOf(instance).catch(() => '');
      return Number(/^holdfast_transactions_lock_age_seconds\S* (\S+)/m.exec(metrics)?.[1]) * 1_000;
    }),
  );
}
