import type { CausalHistory } from '../history.ts';
import {
  initialStateSourceIndex,
  type ReferenceCheckerHistory,
  type ReferenceCheckerOperation,
  toReferenceCheckerHistory,
  unreportedDeleteSourceIndex,
} from './decoded.ts';
import { BinaryRelation } from './relation.ts';

/**
 * Causal consistency by its definition (Biswas and Enea, 2019), for small histories: happens-before is the
 * transitive closure of session order and reads-from, and a commit order exists that contains it and in which
 * what a read saw is the last write of the key in its past. Shares nothing with the checker but the history.
 */

/** Whether the history is causally consistent for some choice of the deletes that its not-found reads saw. */
export function isCausallyConsistent(history: CausalHistory): boolean {
  const { operations, source, isWellFormed } = toReferenceCheckerHistory(history);
  const tryFrom = (first: number, chosen: readonly number[]): boolean => {
    // Prune the search: if the history is already inconsistent, no choice for the remaining reads can repair
    // it.
    if (!isConsistent({ operations, source: chosen })) return false;
    const read = [...chosen.keys()].find(
      (each) => each >= first && isUntold({ operations, source: chosen }, each),
    );
    if (read === undefined) return true;
    const choices = [initialStateSourceIndex, ...deletesOf(operations, read)];
    return choices.some((choice) => tryFrom(read + 1, chosen.with(read, choice)));
  };
  return isWellFormed && tryFrom(0, source);
}

/**
 * Whether the checker should accept the history. The checker infers which delete a read saw only if there is
 * a single candidate; see absent.ts.
 */
export function passesReferenceChecker(history: CausalHistory): boolean {
  const { operations, isWellFormed } = toReferenceCheckerHistory(history);
  const source = isWellFormed ? resolveReadsFromRelation(history) : undefined;
  return source !== undefined && isConsistent(withStandIns({ operations, source }));
}

/**
 * Returns the write that each read of a well-formed history saw, including the deletes that not-found reads
 * must have seen. Returns undefined if no write can explain such a read, or the causal order has a cycle.
 */
export function resolveReadsFromRelation(history: CausalHistory): readonly number[] | undefined {
  const { operations, source } = toReferenceCheckerHistory(history);
  const settled = [...source];
  for (let isNew = true; isNew;) {
    isNew = false;
    const past = happensBefore({ operations, source: settled });
    if (!past.isIrreflexive()) return undefined;
    for (const read of unsettled({ operations, source: settled }, past)) {
      const possible = deletesOf(operations, read).filter((each) =>
        isPossible(operations, past, each, read),
      );
      if (possible.length === 0) return undefined;
      if (possible.length > 1) continue;
      settled[read] = possible[0] as number;
      isNew = true;
    }
  }
  return settled;
}

export type HistoryWithReadsFrom = Pick<ReferenceCheckerHistory, 'operations' | 'source'>;

function isConsistent({ operations, source }: HistoryWithReadsFrom): boolean {
  const past = happensBefore({ operations, source });
  if (!past.isIrreflexive()) return false;
  const order = past.closure();
  for (const [read, saw] of source.entries()) {
    if (saw === unreportedDeleteSourceIndex) continue;
    for (const write of writesBefore(operations, past, read)) {
      if (write === saw) continue;
      if (saw === initialStateSourceIndex) return false;
      // A placeholder for an unknown delete is not ordered before a delete that a read saw, because it may
      // represent that same delete.
      if (operations[write]?.type === 'stand-in' && operations[saw]?.type !== 'put') continue;
      order.add(write, saw);
    }
  }
  return order.closure().isIrreflexive();
}

/** Adds a placeholder delete for each not-found read that more than one delete could explain. */
function withStandIns({ operations, source }: HistoryWithReadsFrom): HistoryWithReadsFrom {
  const open = unsettled({ operations, source }, happensBefore({ operations, source }));
  const standIns = open.map(
    (read): ReferenceCheckerOperation => ({
      ...(operations[read] as ReferenceCheckerOperation),
      type: 'stand-in',
      before: [],
    }),
  );
  const seen = source.map((saw, read) =>
    open.includes(read) ? operations.length + open.indexOf(read) : saw,
  );
  return { operations: [...operations, ...standIns], source: seen };
}

function isUntold({ operations, source }: HistoryWithReadsFrom, read: number): boolean {
  return operations[read]?.type === 'read' && source[read] === unreportedDeleteSourceIndex;
}

/** Returns the reads that saw one of several possible deletes. */
function unsettled({ operations, source }: HistoryWithReadsFrom, past: BinaryRelation): readonly number[] {
  return [...source.keys()].filter(
    (read) => isUntold({ operations, source }, read) && writesBefore(operations, past, read).length > 0,
  );
}

function isPossible(
  operations: readonly ReferenceCheckerOperation[],
  past: BinaryRelation,
  write: number,
  read: number,
): boolean {
  if (past.has(read, write)) return false;
  const isOverwritten = writesBefore(operations, past, read).some(
    (other) => operations[other]?.isAcknowledged && past.has(write, other),
  );
  return !operations[write]?.isAcknowledged || !isOverwritten;
}

/** The writes of a read's key that happened before it. */
function writesBefore(
  operations: readonly ReferenceCheckerOperation[],
  past: BinaryRelation,
  read: number,
): readonly number[] {
  return [...operations.keys()].filter((write) => {
    const isOfKey = operations[write]?.type !== 'read' && operations[write]?.key === operations[read]?.key;
    return isOfKey && past.has(write, read);
  });
}

function deletesOf(operations: readonly ReferenceCheckerOperation[], read: number): readonly number[] {
  return [...operations.keys()].filter(
    (other) => operations[other]?.type === 'delete' && operations[other].key === operations[read]?.key,
  );
}

export function happensBefore({ operations, source }: HistoryWithReadsFrom): BinaryRelation {
  const relation = new BinaryRelation(operations.length);
  for (const [operation, { before }] of operations.entries()) {
    for (const earlier of before) relation.add(earlier, operation);
    const saw = source[operation];
    if (saw !== undefined && saw >= 0) relation.add(saw, operation);
  }
  return relation.closure();
}
