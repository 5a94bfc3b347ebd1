// Most expiring Redis keys, such as sessions, are not compared. This warns if a request's work is in one.

import type { CandidateCall } from '../observation/candidate.ts';
import { credentialsIssuedBy } from '../observation/credentials.ts';
import { subtractTableRows, type TrialObservation } from '../observation/observation.ts';
import { nameHas } from '../primitives/names.ts';
import { parseTimestamp } from '../primitives/timestamps.ts';
import { fieldNamesInJsonPath, jsonLeavesOf, stringifyLeniently } from '../primitives/values.ts';
import { isSuccessReply, type SimulatedCall } from '../run/call.ts';
import type { RowsByTable, TableRow } from '../stores/tables/store.ts';
import type { Stage } from './stage.ts';

/** How many calls of one behaviour are examined. The first may happen to store what was there already. */
const samplesMax = 3;

/**
 * Warns, once in an exploration, of a writing request that reads an existing key that is not compared,
 * overwrites its value, and changes nothing else. Such a request is never raced.
 */
export async function warnOfUncomparedWrite(stage: Stage, candidate: CandidateCall): Promise<void> {
  const { coverage, comparison } = stage.search;
  const { call, alone, behaviour, isWriter } = candidate;
  const isWritingRequest = !call.operation.isTimer && call.operation.method !== 'GET';
  if (coverage.uncomparedKeysWarning !== undefined || isWriter || !isWritingRequest) return;
  if (!alone.replies.every(isSuccessReply) || isSignIn(candidate)) return;

  const tables = rewrittenTablesOf(alone).filter((table) => !comparison.isIgnored(table));
  if (tables.length === 0 || !coverage.isDue(`uncompared ${behaviour}`, samplesMax)) return;

  const { removed, added } = await changesOfKeys(stage, call, tables);
  const table = tables.find((each) => isOverwritten(removed[each] ?? [], added[each] ?? []));
  if (table === undefined) return;

  coverage.uncomparedKeysWarning =
    `A request reads and overwrites an expiring key of ${table}, and changes nothing else. Such keys are ` +
    'not compared, so an update that overlapping requests lose there is not found. Check it with an ' +
    `invariant, or list ${table} in the scenario's ignore.`;
}

function isSignIn({ call, alone }: CandidateCall): boolean {
  const fields = jsonLeavesOf(call.input).flatMap(fieldNamesInJsonPath);
  const sendsPassword = fields.some((field) => nameHas(field, 'password'));
  const credentials = alone.replies.flatMap((reply) => credentialsIssuedBy({ call, reply, written: {} }));
  return sendsPassword || credentials.length > 0;
}

/** The tables of the keys that a trial has found and then written. A cache is filled after a miss. */
function rewrittenTablesOf({ points }: TrialObservation): string[] {
  const rewrites = points.filter(({ kind, key }) => {
    const firstUse = points.find((each) => each.key === key);
    return kind === 'commit' && key !== undefined && firstUse?.kind === 'read' && !firstUse.isMiss;
  });
  return [...new Set(rewrites.flatMap(({ tables }) => tables))];
}

/** Runs the call again, and reads the keys of these tables before and after it. */
async function changesOfKeys(
  stage: Stage,
  call: SimulatedCall,
  tables: readonly string[],
): Promise<Record<'removed' | 'added', RowsByTable>> {
  let before: RowsByTable = {};
  let after: RowsByTable = {};
  await stage.stateFor(call).observe(async (trial) => {
    before = await trial.run.snapshot(new Set(tables));
    await trial.call(call);
    after = await trial.run.snapshot(new Set(tables));
  });
  return { removed: subtractTableRows(before, after), added: subtractTableRows(after, before) };
}

/** Whether a value was replaced by one that differs in more than its numbers and times. */
function isOverwritten(removed: readonly TableRow[], added: readonly TableRow[]): boolean {
  return removed.length > 0 && added.length > 0 && contentOf(removed) !== contentOf(added);
}

/** Leaves out what a counter or a renewed expiry changes. */
function contentOf(rows: readonly TableRow[]): string {
  const leaves = rows.flatMap((row) => jsonLeavesOf(row));
  const lines = leaves
    .filter(({ value }) => parseTimestamp(value) === undefined)
    .map(({ path, value }) => stringifyLeniently([path, typeof value === 'number' ? 0 : value]));
  return lines.sort().join();
}
