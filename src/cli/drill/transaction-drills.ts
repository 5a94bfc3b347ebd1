import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { ResolvedSystem } from '../../operations/topology/index.ts';
import type { Drill } from './drill.ts';
import { drillConditionForEngine, waitForDatabaseNodes } from './engine-drills.ts';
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
    run: (target) => interrupt(target, () => kill(target, ['gateway'])),
  },
  {
    name: 'participant-kill',
    summary: 'kill -9 of the participants that have voted',
    ...common,
    run: (target) => interrupt(target, () => kill(target, participantsOf(target).slice(0, -1))),
  },
  {
    name: 'transaction-kill-all',
    summary: 'kill -9 of the gateway and all participants between prepare and commit',
    ...common,
    run: (target) => interrupt(target, () => kill(target, ['gateway', ...participantsOf(target)])),
  },
  {
    name: 'transaction-failover',
    summary: 'kill -9 of the PostgreSQL primary between prepare and commit',
    ...common,
    engine: 'postgres',
    isFor: (system, topology) =>
      hasTransactions(system) && drillConditionForEngine('postgres').isFor(system, topology),
    async run(target) {
      const [primary = ''] = await waitForDatabaseNodes(
        target,
        'postgres',
        'primary',
        (names) => names.length > 0,
      );
      const promotion = () =>
        waitForDatabaseNodes(target, 'postgres', 'primary', ([name = primary]) => name !== primary);
      await interrupt(target, () => kill(target, [primary]), promotion);
      await waitForDatabaseNodes(target, 'postgres', 'replica', (names) => names.includes(primary));
    },
  },
];

const participantsOf = ({ system }: DrillTarget): readonly string[] =>
  must(system.drill?.transactions, 'a system with transactions').participants;

async function kill(target: DrillTarget, names: readonly string[]): Promise<void> {
  target.say(`killed: ${names.join(', ')}`);
  await target.act('kill', names);
}

/**
 * Pauses the last participant, so that the others stay prepared until its prepare times out, and injects a
 * fault meanwhile. Throws if a lock from before the fault is still held 10 s after recovery.
 */
async function interrupt(
  target: DrillTarget,
  harm: () => Promise<void>,
  recovery?: () => Promise<unknown>,
): Promise<void> {
  const participants = participantsOf(target);
  const [voter = '', last = ''] = participants.slice(-2);
  target.say(`hangs before its vote: ${last}`);
  await target.act('pause', [last]);
  const isPrepared = async (): Promise<boolean> =>
    (await lockAgesMs(target, [voter])).some(
      (ageMs) => ageMs > limits.preparedMs && ageMs < limits.lockSampleMs,
    );
  await within(target, isPrepared, `No transaction was prepared at ${voter}`);
  await harm();
  const brokenAtMs = performance.now();
  // Resuming fails if the participant was killed too, and then it is no longer paused anyway.
  await target.act('resume', [last]).catch(() => {});
  await recovery?.();
  await target.heal();
  const backAtMs = performance.now();
  // An instance reports no lock until its first sample.
  await target.pass(limits.lockSampleMs);
  const isReleased = async (): Promise<boolean> => {
    const oldMs = performance.now() - brokenAtMs - limits.lockSampleMs;
    return (await lockAgesMs(target, participants)).every((ageMs) => ageMs <= oldMs);
  };
  await within(target, isReleased, 'Prepared records were not released', backAtMs);
  const tookS = ((performance.now() - backAtMs) / 1_000).toFixed(1);
  target.say(`released within ${tookS} s of the return: all prepared records`);
}

async function within(
  target: DrillTarget,
  isDone: () => Promise<boolean>,
  problem: string,
  startMs = performance.now(),
): Promise<void> {
  if (await target.poll(isDone, startMs + limits.releaseMaxMs - performance.now())) return;
  throw new HoldfastError('deadline_exceeded', `${problem} within ${limits.releaseMaxMs / 1_000} s.`);
}

/** Returns the age of the oldest lock as each instance last sampled it, or NaN if it reports none. */
function lockAgesMs(target: DrillTarget, services: readonly string[]): Promise<number[]> {
  const instances = target.instances.filter(({ service }) => services.includes(service));
  return Promise.all(
    instances.map(async (instance) => {
      const metrics = await target.metricsOf(instance).catch(() => '');
      return Number(/^holdfast_transactions_lock_age_seconds\S* (\S+)/m.exec(metrics)?.[1]) * 1_000;
    }),
  );
}
