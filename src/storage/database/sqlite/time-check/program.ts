import type { DatabaseSync } from 'node:sqlite';

/** One row of `EXPLAIN`. The meaning of the operands depends on the opcode. */
export interface Instruction {
  readonly address: number;
  readonly opcode: string;
  readonly p1: number;
  readonly p2: number;
  readonly p3: number;
  readonly p4: string | null;
  readonly p5: number;
}

/** Instructions by their address. */
export type Program = readonly Instruction[];

type ExplainRow = [number, string, number, number, number, string | null, number];

/**
 * Compiles a statement without running it. Returns its own program, followed by those of the triggers that it
 * may fire. It must not be a PRAGMA, some of which take effect when they are compiled.
 */
export function programsOf(native: DatabaseSync, sql: string): Program[] {
  const explain = native.prepare(`EXPLAIN ${sql}`);
  explain.setReturnArrays(true);

  const programs: Instruction[][] = [];
  for (const row of explain.all() as unknown as ExplainRow[]) {
    const { 0: address, 1: opcode, 2: p1, 3: p2, 4: p3, 5: p4, 6: p5 } = row;
    if (address === 0) programs.push([]);
    programs.at(-1)?.push({ address, opcode, p1, p2, p3, p4, p5 });
  }
  return programs;
}
