import { inserts } from './opcodes.ts';
import { PossibleValues, unknownOperand } from './operands.ts';
import type { Program } from './program.ts';
import type { StoredColumn } from './stored-columns.ts';
import { type TracerContext, ValueTracer } from './tracer.ts';

/** Returns what a write and its triggers may store in a column, apart from the column's own values. */
export function valuesStoredIn(
  column: StoredColumn,
  programs: readonly Program[],
  context: TracerContext,
): PossibleValues {
  const stored = new PossibleValues();
  const isColumn = (other: StoredColumn | undefined): boolean =>
    other?.table === column.table && other.name === column.name;
  if (column.isVirtual) stored.add(unknownOperand);

  for (const program of programs) {
    const tracer = new ValueTracer(program, context);

    for (const { address, p1: cursor, p2: record } of program.filter(({ opcode }) => inserts.has(opcode))) {
      const field = tracer.storedFieldsOf(cursor, address).findIndex(isColumn);
      if (field < 0) continue;

      const { operands, parameters } = tracer.valuesInRegister(record, address, field);
      for (const operand of operands) if (!isColumn(operand.column)) stored.add(operand);
      for (const index of parameters) stored.parameters.push(index);
    }
  }
  return stored;
}
