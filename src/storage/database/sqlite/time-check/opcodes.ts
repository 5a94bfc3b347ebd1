/** What SQLite's opcodes do, as far as the time check must know (sqlite.org/opcode.html). */
import type { Instruction } from './program.ts';

const setOf = (names: string): ReadonlySet<string> => new Set(names.trim().split(/\s+/));

/** These compare the registers P3 and P1. */
export const comparisons: ReadonlySet<string> = setOf('Eq Ne Lt Le Gt Ge');

/** These compare P4 registers, from P3 on, with the first fields of the cursor P1. */
export const seeks: ReadonlySet<string> = setOf(
  'SeekGE SeekGT SeekLE SeekLT IdxGE IdxGT IdxLE IdxLT Found NotFound',
);

/** The comparisons and seeks that ask only whether values are equal. */
export const equalities: ReadonlySet<string> = setOf('Eq Ne Found NotFound');

/** Those that treat an equal first operand like a smaller one. The others treat it like a greater one. */
export const splitsAfter: ReadonlySet<string> = setOf('Le Gt SeekLE SeekGT IdxLE IdxGT');

/** These compute with the registers P1 and P2. */
export const arithmetic: ReadonlySet<string> = setOf('Add Subtract Multiply Divide Remainder');

/** These open the cursor P1 on the table or index whose root page is P2. */
export const opensOfStoredTrees: ReadonlySet<string> = setOf('OpenRead OpenWrite ReopenIdx');

/** These put the record in the register P2 into the cursor P1. */
export const inserts: ReadonlySet<string> = setOf('Insert IdxInsert SorterInsert');

/** These go on with either the next instruction or that at P2. */
export const branches: ReadonlySet<string> = new Set([
  ...comparisons,
  ...seeks,
  ...setOf(`DecrJumpZero ElseEq Filter FkIfZero If IfEmpty IFindKey IfNoHope IfNot IfNotOpen IfNotZero
    IfNullRow IfPos IfSizeBetween IsNull IsType Last MustBeInt Next NoConflict NotExists NotNull Once Prev
    Program Rewind RowSetRead RowSetTest SeekRowid SeekScan SequenceTest Sort SorterCompare SorterNext
    SorterSort VFilter VNext`),
]);

const opens = opensOfStoredTrees.union(
  setOf('OpenAutoindex OpenDup OpenEphemeral OpenPseudo SorterOpen VOpen'),
);

const writersOfP1 = setOf('AddImm Cast MemMax SoftNull');

const writersOfP2 = setOf(`BeginSubrtn BitNot Blob Copy Count CreateBtree GetSubtype IdxRowid Int64 IntCopy
  Integer IsTrue Move NewRowid Not Null OffsetLimit Param ReadCookie Real RowData Rowid SCopy Sequence
  SorterData String8 Variable VInitIn ZeroOrNull`);

const writersOfP3 = arithmetic.union(
  setOf(`AggStep AggValue And BitAnd BitOr Column Concat Function IfNullRow MakeRecord Or PureFunc RowSetRead
    ShiftLeft ShiftRight VColumn`),
);

const others = setOf(`Affinity AggFinal AggInverse Clear Close ClrSubtype CollSeq Compare CursorLock
  CursorUnlock DeferredSeek Delete EndCoroutine Explain FilterAdd FinishSeek FkCheck FkCounter Gosub Goto Halt
  HaltIfNull IdxDelete Init InitCoroutine Jump Noop NullRow ParseSchema Permutation RealAffinity ResetCount
  ResetSorter ResultRow Return RowCell RowSetAdd SeekEnd SeekHit SetCookie SetSubtype TableLock Trace
  Transaction TypeCheck VBegin VUpdate Yield`);

export const knownOpcodes: ReadonlySet<string> = new Set(
  [opens, inserts, branches, writersOfP1, writersOfP2, writersOfP3, others].flatMap((each) => [...each]),
);

/** A slot is a register by its number, or a cursor by a negative number. */
export const slotOfCursor = (cursor: number): number => -1 - cursor;

const rangeOf = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, offset) => first + offset);

const noSlots: readonly number[] = [];

export function slotsWrittenBy({ opcode, p1, p2, p3 }: Instruction): readonly number[] {
  if (opcode === 'Null' && p3 > p2) return rangeOf(p2, p3);
  if (opcode === 'Copy' && p3 > 0) return rangeOf(p2, p2 + p3);
  if (opcode === 'Move') return rangeOf(p2, p2 + p3 - 1);

  if (writersOfP2.has(opcode)) return [p2];
  if (writersOfP3.has(opcode)) return [p3];
  if (writersOfP1.has(opcode)) return [p1];
  if (opens.has(opcode)) return [slotOfCursor(p1)];

  // An opcode of a later SQLite may write any operand. Those values become unknown, and the rest is judged.
  return knownOpcodes.has(opcode) ? noSlots : [p1, p2, p3];
}

/** P2 of a cast is an affinity. The letters from C on are NUMERIC, INTEGER and REAL. */
export const isNumericCast = ({ opcode, p2 }: Instruction): boolean =>
  opcode === 'Cast' && p2 >= 'C'.charCodeAt(0);

const calls = setOf('Function PureFunc AggStep');

/** Returns the function that an instruction calls. Its arguments are the registers from P2 on. */
export function calledFunctionOf({ opcode, p4 }: Instruction): string | undefined {
  return calls.has(opcode) ? p4?.slice(0, p4.lastIndexOf('(')) : undefined;
}
