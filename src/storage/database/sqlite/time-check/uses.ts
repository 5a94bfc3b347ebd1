import {
  arithmetic,
  calledFunctionOf,
  comparisons,
  equalities,
  isNumericCast,
  seeks,
  splitsAfter,
} from './opcodes.ts';
import type { PossibleValues } from './operands.ts';
import type { Instruction, Program } from './program.ts';
import { type TracerContext, ValueTracer } from './tracer.ts';

export type NumericOperation = 'arithmetic' | 'cast';

/**
 * Where a comparison divides the values of its left side: just `before` its right side, as `<` and `>=` do,
 * just `after` it, as `<=` and `>` do, or `around` it, as an equality does. MIN and MAX divide `nowhere`.
 */
export type Split = 'before' | 'after' | 'around' | 'nowhere';

/** A point at which a program compares two values, or takes one as a number. */
export type ValueUse =
  | {
      readonly kind: 'comparison';
      readonly left: PossibleValues;
      readonly right: PossibleValues;
      readonly split: Split;
    }
  | { readonly kind: NumericOperation; readonly values: PossibleValues };

const numericFunctions: ReadonlySet<string | undefined> = new Set(
  'sum avg total abs round floor ceil ceiling trunc mod'.split(' '),
);

const isScalarMinOrMax = (instruction: Instruction): boolean =>
  instruction.opcode !== 'AggStep' && ['min', 'max'].includes(calledFunctionOf(instruction) ?? '');

const isUse = (instruction: Instruction): boolean =>
  comparisons.has(instruction.opcode) ||
  seeks.has(instruction.opcode) ||
  arithmetic.has(instruction.opcode) ||
  isNumericCast(instruction) ||
  numericFunctions.has(calledFunctionOf(instruction)) ||
  isScalarMinOrMax(instruction);

/** Returns the uses in which a time may take part. */
export function valueUsesIn(program: Program, context: TracerContext): ValueUse[] {
  const instructions = program.filter(
    (each) => isUse(each) && !isSearchOfDistinct(each, program) && !repeatsSeek(each, program),
  );
  if (instructions.length === 0) return [];

  const tracer = new ValueTracer(program, context);
  return merged(instructions.flatMap((each) => usesOf(each, program, tracer)).filter(mayInvolveTime));
}

/** DISTINCT looks for a row before it inserts it. The statement has no such comparison. */
const isSearchOfDistinct = ({ opcode, address }: Instruction, program: Program): boolean =>
  opcode === 'Found' && program[address + 2]?.opcode === 'IdxInsert';

/** For an equality, SQLite seeks the first row, and then tests each row against the same registers. */
function repeatsSeek({ opcode, address, p1, p3, p4 }: Instruction, program: Program): boolean {
  const seek = program[address - 1];
  return (
    opcode === 'IdxGT' && seek?.opcode === 'SeekGE' && seek.p1 === p1 && seek.p3 === p3 && seek.p4 === p4
  );
}

function usesOf(instruction: Instruction, program: Program, tracer: ValueTracer): ValueUse[] {
  const { address, opcode, p1, p2, p3, p4 } = instruction;
  const valuesIn = (register: number): PossibleValues => tracer.valuesInRegister(register, address);

  if (comparisons.has(opcode))
    return [{ kind: 'comparison', left: valuesIn(p3), right: valuesIn(p1), split: splitOf(opcode) }];
  if (isScalarMinOrMax(instruction))
    return [{ kind: 'comparison', left: valuesIn(p2), right: valuesIn(p2 + 1), split: 'nowhere' }];
  if (seeks.has(opcode)) {
    const next = program[address + 1];
    const rangeField = next !== undefined && repeatsSeek(next, program) ? undefined : Number(p4) - 1;

    return Array.from({ length: Number(p4) }, (_, field) => ({
      kind: 'comparison',
      left: tracer.valuesInCursor(p1, address, field),
      right: valuesIn(p3 + field),
      split: field === rangeField ? splitOf(opcode, tracer.isDescending(p1, address, field)) : 'around',
    }));
  }

  if (isNumericCast(instruction)) return [{ kind: 'cast', values: valuesIn(p1) }];
  const registers = arithmetic.has(opcode) ? [p2, p1] : [p2];
  return registers.map((register) => ({ kind: 'arithmetic', values: valuesIn(register) }));
}

function splitOf(opcode: string, isDescending = false): Split {
  if (equalities.has(opcode)) return 'around';
  return splitsAfter.has(opcode) === isDescending ? 'before' : 'after';
}

function mayInvolveTime(use: ValueUse): boolean {
  const isKnown = ({ operands, parameters }: PossibleValues): boolean =>
    parameters.length > 0 || operands.some(({ origin }) => origin !== 'unknown');
  return use.kind === 'comparison' ? isKnown(use.left) && isKnown(use.right) : isKnown(use.values);
}

/** Merges the comparisons of one column with parameters, so that a long condition is judged quickly. */
function merged(uses: readonly ValueUse[]): ValueUse[] {
  const parametersByColumn = new Map<object, Map<Split, PossibleValues>>();

  return uses.filter((use) => {
    if (use.kind !== 'comparison') return true;

    const { left, right, split } = use;
    const isOneOperand = left.operands.length === 1 && left.parameters.length === 0;
    const column = isOneOperand ? left.operands[0]?.column : undefined;
    if (column === undefined || right.operands.length > 0) return true;

    const first = parametersByColumn.getOrInsertComputed(column, () => new Map()).getOrInsert(split, right);
    if (first === right) return true;

    for (const index of right.parameters) first.parameters.push(index);
    return false;
  });
}
