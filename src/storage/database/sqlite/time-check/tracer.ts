import { formatOfFunction, formatOfStrftime, type StoredFormat } from './formats.ts';
import { LastWriters } from './last-writers.ts';
import {
  arithmetic,
  calledFunctionOf,
  inserts,
  isNumericCast,
  opensOfStoredTrees,
  slotOfCursor,
} from './opcodes.ts';
import { computedNumber, PossibleValues, unknownOperand } from './operands.ts';
import type { Instruction, Program } from './program.ts';
import type { RecordFields, StoredColumns } from './stored-columns.ts';

export interface TracerContext {
  readonly columns: StoredColumns;
  /** For each parameter of the program, the parameters of the statement that it stands for. */
  readonly parametersOf?: (index: number) => readonly number[];
  /** In the program of a trigger, the columns of NEW and OLD. */
  readonly triggerRow?: RecordFields;
}

/** One search for the origins of a value. */
interface Trace {
  readonly values: PossibleValues;
  /** The writers that have been followed, because a recursive query leads in a circle. */
  readonly seen: Set<string>;
}

const writersOfNull: ReadonlySet<string> = new Set(['Null', 'SoftNull', 'BeginSubrtn', 'IfNullRow']);
const choosingFunctions: ReadonlySet<string> = new Set(['max', 'min', 'nullif', 'last_value']);

/** The flag in P5 of an open whose P2 is a register, as for a table that the statement creates. */
const rootPageIsInRegister = 0x10;

/**
 * Follows a value backwards through registers, sorters and temporary tables, to the columns, literals,
 * functions and parameters that it may come from. It knows no SQL syntax, and resolves no names.
 */
export class ValueTracer {
  readonly #context: TracerContext;
  readonly #writers: LastWriters;
  /** For each cursor that OpenDup has made, the cursor that it copies. */
  readonly #originals: ReadonlyMap<number, number>;
  readonly #insertsByCursor: ReadonlyMap<number, readonly Instruction[]>;
  readonly #virtualTables = new Map<string | null, RecordFields>();

  constructor(program: Program, context: TracerContext) {
    this.#context = context;
    this.#writers = new LastWriters(program);

    const copies = program.filter(({ opcode }) => opcode === 'OpenDup');
    this.#originals = new Map(copies.map(({ p1, p2 }) => [p1, p2]));
    this.#insertsByCursor = Map.groupBy(
      program.filter(({ opcode }) => inserts.has(opcode)),
      ({ p1 }) => this.#originalOf(p1),
    );
  }

  /** With `field`, the register holds a record. */
  valuesInRegister(register: number, address: number, field?: number): PossibleValues {
    const trace = newTrace();
    this.#inRegister(trace, register, address, field);
    return trace.values;
  }

  valuesInCursor(cursor: number, address: number, field: number): PossibleValues {
    const trace = newTrace();
    this.#inCursor(trace, cursor, address, field);
    return trace.values;
  }

  /** Returns the fields of the stored table or index that a cursor is open on, if it is. */
  storedFieldsOf(cursor: number, address: number): RecordFields {
    const [open] = this.#writers.of(slotOfCursor(cursor), address);
    return (open && this.#storedFieldsOf(open)) ?? [];
  }

  /** EXPLAIN describes an index's key as in `k(2,-B,B)`, with a minus for each descending field. */
  isDescending(cursor: number, address: number, field: number): boolean {
    const [open] = this.#writers.of(slotOfCursor(cursor), address);
    return open?.p4?.split(',')[field + 1]?.startsWith('-') === true;
  }

  #storedFieldsOf({ opcode, p2, p3, p4, p5 }: Instruction): RecordFields | undefined {
    const { columns } = this.#context;
    if (opcode === 'VOpen')
      return this.#virtualTables.getOrInsertComputed(p4, () => columns.ofVirtualTable(p4));
    if (!opensOfStoredTrees.has(opcode)) return undefined;

    const isInMainSchema = p3 === 0 && (p5 & rootPageIsInRegister) === 0;
    return isInMainSchema ? columns.ofTree(p2) : [];
  }

  #originalOf(cursor: number): number {
    const original = this.#originals.get(cursor);
    return original === undefined ? cursor : this.#originalOf(original);
  }

  #inRegister(trace: Trace, register: number, address: number, field?: number): void {
    for (const writer of this.#writers.of(register, address)) {
      if (writersOfNull.has(writer.opcode) || this.#addIfGiven(trace.values, writer, field)) continue;

      const key = `${writer.address} ${register} ${field}`;
      if (trace.seen.has(key)) continue;
      trace.seen.add(key);
      this.#inResultOf(trace, writer, register, field);
    }
  }

  #inCursor(trace: Trace, cursor: number, address: number, field: number): void {
    const opens = this.#writers.of(slotOfCursor(cursor), address);
    if (opens.length === 0) trace.values.add(unknownOperand);

    for (const open of opens) {
      const stored = this.#storedFieldsOf(open);
      if (stored !== undefined) trace.values.addColumn(stored[field]);
      else if (open.opcode === 'OpenPseudo') this.#inRegister(trace, open.p2, address, field);
      else this.#inTemporaryTable(trace, this.#originalOf(cursor), field);
    }
  }

  #inTemporaryTable(trace: Trace, cursor: number, field: number): void {
    const key = `table ${cursor} ${field}`;
    if (trace.seen.has(key)) return;
    trace.seen.add(key);

    for (const insert of this.#insertsByCursor.get(cursor) ?? [])
      this.#inRegister(trace, insert.p2, insert.address, field);
  }

  /** Returns whether the instruction loads a literal or a parameter. */
  #addIfGiven(values: PossibleValues, { opcode, p1, p4 }: Instruction, field: number | undefined): boolean {
    if (field !== undefined) return false;

    if (opcode === 'Variable') {
      for (const index of this.#context.parametersOf?.(p1 - 1) ?? [p1 - 1]) values.parameters.push(index);
    } else if (opcode === 'String8') values.addLiteral(p4 ?? '');
    else if (opcode === 'Integer') values.addLiteral(p1);
    else if (opcode === 'Int64' || opcode === 'Real') values.addLiteral(Number(p4));
    else return false;
    return true;
  }

  #inResultOf(trace: Trace, writer: Instruction, register: number, field: number | undefined): void {
    const { address, opcode, p1, p2 } = writer;
    const isCopy = opcode === 'Copy' || opcode === 'SCopy' || opcode === 'Move';

    if (isCopy) this.#inRegister(trace, p1 + register - p2, address, field);
    else if (field === undefined) this.#inValueOf(trace, writer);
    else if (opcode === 'MakeRecord' && field < p2) this.#inRegister(trace, p1 + field, address);
    else if (opcode === 'SorterData' || opcode === 'RowData') this.#inCursor(trace, p1, address, field);
    else trace.values.add(unknownOperand);
  }

  #inValueOf(trace: Trace, writer: Instruction): void {
    const { address, opcode, p1, p2 } = writer;
    const called = calledFunctionOf(writer);

    if (called !== undefined) this.#inCallOf(trace, writer, called);
    else if (opcode === 'Column' || opcode === 'VColumn') this.#inCursor(trace, p1, address, p2);
    else if (arithmetic.has(opcode) || isNumericCast(writer)) trace.values.add(computedNumber);
    else if (opcode === 'Cast' || opcode === 'AggValue') this.#inRegister(trace, p1, address);
    else if (opcode === 'Param') trace.values.addColumn(this.#triggerColumnAt(p1));
    else trace.values.add(unknownOperand);
  }

  #inCallOf(trace: Trace, call: Instruction, name: string): void {
    if (choosingFunctions.has(name)) {
      // EXPLAIN does not count a call's arguments. Unless they aggregate, MIN and MAX have at least two.
      const hasSecondChoice = call.opcode !== 'AggStep' && name !== 'nullif';
      this.#inRegister(trace, call.p2, call.address);
      if (hasSecondChoice) this.#inRegister(trace, call.p2 + 1, call.address);
      return;
    }

    const format = name === 'strftime' ? this.#formatOfStrftime(call) : formatOfFunction(name);
    const title = name.startsWith('current_') ? name.toUpperCase() : `${name}()`;
    trace.values.add(format === undefined ? unknownOperand : { origin: 'computed', name: title, format });
  }

  #formatOfStrftime(call: Instruction): StoredFormat | undefined {
    const [pattern, other] = this.#writers.of(call.p2, call.address);
    const isLiteral = pattern?.opcode === 'String8' && other === undefined;
    return isLiteral ? formatOfStrftime(pattern.p4 ?? '') : undefined;
  }

  /** A trigger's parameters are OLD's row id and columns, and then NEW's. */
  #triggerColumnAt(position: number): RecordFields[number] {
    const row = this.#context.triggerRow ?? [];
    return row[(position % (row.length + 1)) - 1];
  }
}

const newTrace = (): Trace => ({ values: new PossibleValues(), seen: new Set() });
