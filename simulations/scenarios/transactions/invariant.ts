import type { Simulated } from 'holdfast/simulate';
import type { Rollback } from './rollback.ts';
import { participantNames, type ScenarioTransactionInput } from './services.ts';

/** What the clients were told, by transaction, and what a database has lost. */
export interface WorkloadResult {
  readonly started: Set<string>;
  readonly outcomes: Map<string, 'commit' | 'abort'>;
  readonly signalled: Set<string>;
  keysUsed: number;
  rollback?: Rollback | undefined;
}

interface Logged {
  readonly id: string;
  readonly kind: string;
  /** The state that operators and clients are shown. */
  readonly state: string;
  readonly input: ScenarioTransactionInput;
  readonly decision?: 'commit' | 'abort';
  readonly finishedMs?: number;
  readonly steps: readonly { readonly name: string; readonly result?: unknown }[];
  readonly resolutions?: readonly { readonly step: string }[];
}

const sagaEffects = ['a', 'b', 'first', 'last', 'pivot'];
const commitEffects = ['commit a', 'commit b', 'prepare a', 'prepare b'];

export function ensure(condition: boolean, text: string): void {
  if (!condition) throw new Error(text);
}

export async function invariant({
  database,
  result,
}: Simulated & { readonly result: WorkloadResult }): Promise<void> {
  const all = (service: string, table: string) => database(service).selectFrom(table).selectAll().execute();
  const rows = await all('coordinator', 'holdfast_coordinator_log');
  const records = rows.map(({ data, state }): Logged => ({ ...JSON.parse(data), state }));
  const effects = [];
  for (const service of ['coordinator', ...participantNames])
    effects.push(...(await all(service, 'effects')));

  const { rollback } = result;
  const wasSetBack = (id: string): boolean => rollback?.transactionIds.has(id) === true;
  ensure(records.length <= result.keysUsed, 'Each effect once: a key started two transactions.');
  for (const id of result.started) {
    ensure(wasSetBack(id) || records.some((each) => each.id === id), `${id} was lost.`);
  }

  for (const record of records) {
    const everMade = [...effects, ...(rollback?.lostEffects ?? [])];
    const own = everMade
      .filter((each) => each.transaction_id === record.id)
      .map(({ what }) => String(what));
    if (!wasSetBack(record.id)) checkAtomicity(record, own, result);
    checkEnd(record, own);
  }
  for (const service of participantNames) {
    ensure((await all(service, `holdfast_${service}_locks`)).length === 0, `A lock is left at ${service}.`);
  }
}

function describe({ kind, id, decision }: Logged, effects: readonly string[]): string {
  return `${kind} ${id.slice(0, 6)} (${decision}) has the effects [${effects.join(', ')}].`;
}

/** This holds even if a database has gone back. */
function checkEnd(record: Logged, effects: readonly string[]): void {
  const about = describe(record, effects);
  ensure(record.finishedMs !== undefined, `Not finished: ${about}`);

  const isReportedWhole = record.kind === '2pc' && record.state === 'committed';
  const isWhole = commitEffects.every((effect) => effects.includes(effect));
  ensure(isWhole || !isReportedWhole, `Reported as committed everywhere: ${about}`);
}

function checkAtomicity(record: Logged, effects: readonly string[], told: WorkloadResult): void {
  const { id, kind, decision, input, steps, resolutions = [] } = record;
  const about = describe(record, effects);
  ensure(new Set(effects).size === effects.length, `Each effect once: ${about}`);

  // An operator answers for a saga's step that it has resolved. A skipped participant commits by itself.
  const resolved = kind === 'saga' ? resolutions.map(({ step }) => step) : [];
  const listOf = (names: readonly string[]): string =>
    names
      .filter((name) => !resolved.includes(name))
      .sort()
      .join();
  const isUndo = (effect: string): boolean => effect.startsWith('undo ');
  const done = listOf(effects.filter((effect) => !isUndo(effect)));
  const undone = listOf(effects.filter(isUndo).map((effect) => effect.slice('undo '.length)));

  const isRefused = listOf([input.refuser ?? '']) !== '';
  const isWhole =
    undone === '' && done === listOf(kind === 'saga' ? sagaEffects : commitEffects) && !isRefused;
  ensure(decision === 'commit' ? isWhole : done === undone, `All or nothing: ${about}`);
  ensure(
    (told.outcomes.get(id) ?? decision) === decision,
    `A client received the opposite outcome: ${about}`,
  );

  const hasSignal = steps.some(({ name, result }) => name === 'signal' && result === 'go');
  ensure(!told.signalled.has(id) || hasSignal || decision === 'abort', `A signal was lost: ${about}`);
}
