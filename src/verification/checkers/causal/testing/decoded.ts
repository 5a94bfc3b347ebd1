import type { CausalHistory } from '../history.ts';
import { elementAt } from '../ints.ts';
import { operationCodes } from '../operation.ts';
import type { ColumnarOperationHistory } from '../recorder.ts';

export interface ReferenceCheckerOperation {
  /** A `stand-in` is a placeholder for the unknown delete that a not-found read saw. */
  readonly type: 'put' | 'delete' | 'read' | 'stand-in';
  readonly isAcknowledged: boolean;
  readonly key: number;
  /**
   * The earlier operations of the session, except writes with an unknown outcome. A replica's final state
   * follows all operations.
   */
  readonly before: readonly number[];
}

/** The values of `source` for a read that saw no write. */
export const initialStateSourceIndex = -1;
export const unreportedDeleteSourceIndex = -2;

export interface ReferenceCheckerHistory {
  readonly operations: readonly ReferenceCheckerOperation[];
  /** For each read, the write that it saw, or one of the negative constants above. */
  readonly source: readonly number[];
  /** Whether every value that was read was written to the same key, and all final states are equal. */
  readonly isWellFormed: boolean;
}

/** Converts a history to the form that the reference definition uses. */
export function toReferenceCheckerHistory(history: CausalHistory): ReferenceCheckerHistory {
  const columns = history.columns();
  const operations = [...columns.code.keys()].map((index) => operationOf(columns, index));
  const source = operations.map(({ type }, index) => {
    const mark = elementAt(columns.mark, index);
    return type !== 'read' || mark < 0 ? unreportedDeleteSourceIndex : elementAt(columns.writer, mark);
  });
  const isWellFormed = operations.every((operation, index) => {
    if (operation.type !== 'read' || source[index] === unreportedDeleteSourceIndex) return true;
    const write = operations[source[index] as number];
    const wanted = elementAt(columns.code, index) === operationCodes.get ? 'put' : 'delete';
    return write?.type === wanted && write.key === operation.key;
  });
  return { operations, source, isWellFormed: isWellFormed && hasEqualFinals(columns) };
}

function operationOf(columns: ColumnarOperationHistory, index: number): ReferenceCheckerOperation {
  const kind = elementAt(columns.code, index);
  const session = elementAt(columns.session, index);
  const isRead = kind === operationCodes.get || kind === operationCodes.absent;
  const before = [...columns.code.keys()].filter((other) => {
    const isInReach =
      session < 0 ? elementAt(columns.session, other) >= 0 : elementAt(columns.session, other) === session;
    return isInReach && (session < 0 || other < index) && isAcknowledged(columns, other);
  });
  return {
    type: isRead
      ? 'read'
      : kind === operationCodes.put || kind === operationCodes.unknownPut
        ? 'put'
        : 'delete',
    isAcknowledged: isAcknowledged(columns, index),
    key: elementAt(columns.key, index),
    before,
  };
}

function isAcknowledged(columns: ColumnarOperationHistory, index: number): boolean {
  return (
    elementAt(columns.code, index) !== operationCodes.unknownPut &&
    elementAt(columns.code, index) !== operationCodes.unknownDelete
  );
}

function hasEqualFinals({ session, key, code: kinds, mark }: ColumnarOperationHistory): boolean {
  const held = new Map<number, number>();
  return [...session.keys()].every((index) => {
    if (elementAt(session, index) >= 0) return true;
    const value =
      elementAt(kinds, index) === operationCodes.get ? elementAt(mark, index) : initialStateSourceIndex;
    const other = held.get(elementAt(key, index)) ?? value;
    held.set(elementAt(key, index), other);
    return other === value;
  });
}
