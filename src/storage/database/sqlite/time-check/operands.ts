import { isDate } from 'node:util/types';
import { formatOfLiteral, formatOfParameter, isOpenBound, type TimeFormat } from './formats.ts';
import { qualifiedNameOf, type StoredColumn } from './stored-columns.ts';

/** A value that a statement compares, computes with, or stores. */
export interface Operand {
  readonly origin: 'column' | 'computed' | 'literal' | 'parameter' | 'unknown';
  /** What a message calls it. */
  readonly name: string;
  /** Undefined for an ordinary column, and for a value of unknown origin. */
  readonly format: TimeFormat | undefined;
  readonly column?: StoredColumn;
  /** Whether it is a parameter that was given as a Date, and so is certainly meant as a time. */
  readonly isDate?: boolean;
}

export const unknownOperand: Operand = { origin: 'unknown', name: 'a value', format: undefined };
export const computedNumber: Operand = { origin: 'computed', name: 'arithmetic', format: 'number' };

export const isGiven = ({ origin }: Operand): boolean => origin === 'literal' || origin === 'parameter';

/**
 * What an expression may evaluate to. CASE, UNION or a list bring several values. NULL and given values that
 * are no times are left out.
 */
export class PossibleValues {
  /** Of the literals, only the first of each format is kept. */
  readonly operands: Operand[] = [];
  /** The indexes of parameters, whose formats are known only at an execution. */
  readonly parameters: number[] = [];

  get isEmpty(): boolean {
    return this.operands.length === 0 && this.parameters.length === 0;
  }

  add(operand: Operand): void {
    const isSame = ({ origin, format, column }: Operand): boolean =>
      origin === operand.origin && format === operand.format && column === operand.column;
    if (!this.operands.some(isSame)) this.operands.push(operand);
  }

  addColumn(column: StoredColumn | undefined): void {
    if (column === undefined) this.add(unknownOperand);
    else this.add({ origin: 'column', name: qualifiedNameOf(column), format: column.format, column });
  }

  addLiteral(value: string | number): void {
    const format = formatOfLiteral(value);
    if (format === undefined) return;

    const name = typeof value === 'number' ? `the number ${value}` : `'${value}'`;
    this.add({ origin: 'literal', name, format });
  }

  /** Returns the operands at one execution, with the first parameter of each format. */
  resolve(values: readonly unknown[]): readonly Operand[] {
    let operands = this.operands;
    const areFallbacks = operands.length > 0;

    for (const index of this.parameters) {
      const value = values[index];
      const format = formatOfParameter(value);
      if (format === undefined || (areFallbacks && isOpenBound(value))) continue;

      const isDateValue = typeof value === 'object' && isDate(value);
      if (operands.some((each) => each.isDate === isDateValue && each.format === format)) continue;
      const name = `parameter ${index + 1}`;
      operands = [...operands, { origin: 'parameter', name, format, isDate: isDateValue }];
    }
    return operands;
  }
}
