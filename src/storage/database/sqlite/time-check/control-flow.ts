import { branches } from './opcodes.ts';
import type { Instruction, Program } from './program.ts';

/** A way to reach an instruction: by an ordinary step or jump, by calling a routine, or back from one. */
export interface Edge {
  readonly from: Instruction;
  readonly kind: 'step' | 'call' | 'return';
}

const endings: ReadonlySet<string> = new Set(['Halt', 'Return', 'EndCoroutine']);

/**
 * Lists the edges into each address. A call also has an edge to the instruction after it, for the values that
 * the routine leaves alone.
 */
export function incomingEdgesOf(program: Program): readonly (readonly Edge[])[] {
  const edges = program.map((): Edge[] => []);
  const add = (from: Instruction, to: number, kind: Edge['kind'] = 'step'): void => {
    edges[to]?.push({ from, kind });
  };

  // A routine is known by the register that holds its return address. Only a coroutine's reader has a P2.
  const isExit = ({ opcode, p2 }: Instruction): boolean =>
    opcode === 'Return' || (opcode === 'Yield' && p2 === 0);
  const exits = Map.groupBy(program.filter(isExit), ({ p1 }) => p1);

  for (const instruction of program) {
    const { address, opcode, p1, p2, p3 } = instruction;
    const next = address + 1;

    switch (opcode) {
      case 'Init':
      case 'Goto':
        add(instruction, p2);
        break;
      case 'Jump':
        for (const target of [p1, p2, p3]) add(instruction, target);
        break;
      case 'InitCoroutine':
        add(instruction, p2 || next);
        add(instruction, p3, 'call');
        break;
      case 'Gosub':
        add(instruction, next);
        add(instruction, p2, 'call');
        for (const exit of exits.get(p1) ?? []) add(exit, next, 'return');
        break;
      case 'BeginSubrtn':
        add(instruction, next, 'call');
        for (const exit of exits.get(p2) ?? []) {
          add(instruction, exit.address + 1);
          add(exit, exit.address + 1, 'return');
        }
        break;
      case 'Yield':
        add(instruction, next);
        if (isExit(instruction)) break;
        add(instruction, p2);
        for (const exit of exits.get(p1) ?? []) add(exit, next, 'return');
        break;
      default:
        if (!endings.has(opcode)) add(instruction, next);
        if (branches.has(opcode) && p2 > 0) add(instruction, p2);
    }
  }
  return edges;
}
