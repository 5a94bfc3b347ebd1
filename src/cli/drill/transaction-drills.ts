import { HoldfastError, must } from '../../std/index.ts';
import type { ResolvedSystem } from '../../topology/index.ts';
import type { Drill } from './drills.ts';
import { needs, waitFor } from './engine-drills.ts';
import type { Ground } from './ground.ts';
import { limits } from './limits.ts';

const hasTransactions = ({ drill }: ResolvedSystem): boolean => drill?.transactions !== undefined;
const common = { isSpared: false, isTransactional: true, isFor: hasTransactions };

/** Drills that interrupt a two-phase commit which the gateway coordinates. */
export const transactionDrills: readonly Drill[] = [
  {
    name: 'coordinator-kill',
    summary: 'kill -9 of the gateway between prepare and commit',
    ...common,
    run: (ground) => interrupt(ground, () => kill(ground, ['gateway'])),
  },
  {
    name: 'participant-kill',
    summary: 'kill -9 of the participants that have voted',
    ...common,
    run: (ground) => interrupt(ground, () => kill(ground, participantsOf(ground).slice(0, -1))),
  },
  {
    name: 'transaction-kill-all',
    summary: 'kill -9 of the gateway and all participants between prepare and commit',
    ...common,
    run: (ground) => interrupt(ground, () => kill(ground, ['gateway', ...participantsOf(ground)])),
  },
  {
    name: 'transaction-failover',
    summary: 'kill -9 of the PostgreSQL primary between prepare and commit',
    ...common,
    engine: 'postgres',
    isFor: (system, topology) => hasTransactions(system) && needs('postgres').isFor(system, topology),
    async run(ground) {
      const [primary = ''] = await waitFor(ground, 'postgres', 'primary', (names) => names.length > 0);
      const promotion = () =>
        waitFor(ground, 'postgres', 'primary', ([name = primary]) => name !== primary);
      await interrupt(ground, () => kill(ground, [primary]), promotion);
      await waitFor(ground, 'postgres', 'replica', (names) => names.includes(primary));
    },
  },
];

const participantsOf = ({ system }: Ground): readonly string[] =>
  must(system.drill?.transactions, 'a system with transactions').participants;

async function kill(ground: Ground, names: readonly string[]): Promise<void> {
  ground.say(`killed: ${names.join(', ')}`);
  await ground.act('kill', names);
}

/**
 * Pauses the last participant, so that the others stay prepared until its prepare times out, and breaks
 * something meanwhile. Throws if a lock from before that is still held 10 s after everything is back.
 */
async function interrupt(
  ground: Ground,
  harm: () => Promise<void>,
  recovery?: () => Promise<unknown>,
): Promise<void> {
  const participants = participantsOf(ground);
  const [voter = '', last = ''] = participants.slice(-2);
  ground.say(`hangs before its vote: ${last}`);
  await ground.act('pause', [last]);
  const isPrepared = async (): Promise<boolean> =>
    (await lockAgesMs(ground, [voter])).some(
      (ageMs) => ageMs > limits.preparedMs && ageMs < limits.lockSampleMs,
    );
  await within(ground, isPrepared, `No transaction was prepared at ${voter}`);
  await harm();
  const brokenAtMs = performance.now();
  // It is not paused any more if it was killed too.
  await ground.act('resume', [last]).catch(() => {});
  await recovery?.();
  await ground.heal();
  const backAtMs = performance.now();
  // An instance reports no lock until its first sample.
  await ground.pass(limits.lockSampleMs);
  const isReleased = async (): Promise<boolean> => {
    const oldMs = performance.now() - brokenAtMs - limits.lockSampleMs;
    return (await lockAgesMs(ground, participants)).every((ageMs) => ageMs <= oldMs);
  };
  await within(ground, isReleased, 'Prepared records were not released', backAtMs);
  const tookS = ((performance.now() - backAtMs) / 1_000).toFixed(1);
  ground.say(`released within ${tookS} s of the return: all prepared records`);
}

async function within(
  ground: Ground,
  isDone: () => Promise<boolean>,
  problem: string,
  startMs = performance.now(),
): Promise<void> {
  while (!(await isDone())) {
    if (performance.now() - startMs > limits.releaseMaxMs)
      throw new HoldfastError('deadline_exceeded', `${problem} within ${limits.releaseMaxMs / 1_000} s.`);
    await ground.pass(limits.pollMs);
  }
}

/** The age of the oldest lock as each instance last sampled it; NaN for an instance that does not say. */
function lockAgesMs(ground: Ground, services: readonly string[]): Promise<number[]> {
  const instances = ground.instances.filter(({ service }) => services.includes(service));
  return Promise.all(
    instances.map(async (instance) => {
      const metrics = await ground.metricsOf(instance).catch(() => '');
      return Number(/^holdfast_transactions_lock_age_seconds\S* (\S+)/m.exec(metrics)?.[1]) * 1_000;
    }),
  );
}
