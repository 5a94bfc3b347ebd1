import { type Edge, incomingEdgesOf } from './control-flow.ts';
import { slotsWrittenBy } from './opcodes.ts';
import type { Instruction, Program } from './program.ts';

/** Most values are written a few instructions before their use, on the only path that leads there. */
const nearbyStepsMax = 16;

/**
 * Finds the instructions that may have written a register, or opened a cursor, last before an address. SQLite
 * reuses both, so this follows the jumps backwards ("reaching definitions" in compiler design).
 */
export class LastWriters {
  readonly #program: Program;
  readonly #slotsByAddress: readonly (readonly number[])[];
  readonly #writersBySlot = new Map<number, Instruction[]>();
  /** By slot and address. A later search ends where an earlier one began, so that their sum stays linear. */
  readonly #found = new Map<number, Map<number, readonly Instruction[]>>();
  readonly #edgesWithoutCalls = new Map<number, readonly Edge[]>();
  #edges: readonly (readonly Edge[])[] | undefined;

  constructor(program: Program) {
    this.#program = program;
    this.#slotsByAddress = program.map(slotsWrittenBy);

    for (const instruction of program) {
      for (const slot of this.#slotsByAddress[instruction.address] ?? []) {
        const writers = this.#writersBySlot.get(slot);
        if (writers === undefined) this.#writersBySlot.set(slot, [instruction]);
        else writers.push(instruction);
      }
    }
  }

  of(slot: number, address: number): readonly Instruction[] {
    const writers = this.#writersBySlot.get(slot) ?? [];
    if (writers.length <= 1) return writers;

    const nearby = this.#nearbyWriter(slot, address);
    if (nearby !== undefined) return [nearby];

    const found = this.#found.getOrInsertComputed(slot, () => new Map());
    return found.getOrInsertComputed(address, () => this.#search(slot, address, found));
  }

  #edgesInto(address: number): readonly Edge[] {
    this.#edges ??= incomingEdgesOf(this.#program);
    return this.#edges[address] ?? [];
  }

  #edgesWithinRoutineInto(address: number): readonly Edge[] {
    const isNoCall = ({ kind }: Edge): boolean => kind !== 'call';
    return this.#edgesWithoutCalls.getOrInsertComputed(address, () =>
      this.#edgesInto(address).filter(isNoCall),
    );
  }

  #writes({ address }: Instruction, slot: number): boolean {
    return this.#slotsByAddress[address]?.includes(slot) === true;
  }

  #nearbyWriter(slot: number, start: number): Instruction | undefined {
    let edges = this.#edgesInto(start);

    for (let steps = 0; steps < nearbyStepsMax && edges.length === 1; steps++) {
      const { from } = edges[0] as Edge;
      if (this.#writes(from, slot)) return from;
      edges = this.#edgesInto(from.address);
    }
    return undefined;
  }

  #search(slot: number, start: number, known: ReadonlyMap<number, readonly Instruction[]>): Instruction[] {
    const writers = new Set<Instruction>();

    // A negative number is an address in a routine that the search has entered from its end. It must not
    // leave that routine by its start, which leads to all its other callers too.
    const reached = new Set([start]);
    for (const position of reached) {
      const isInRoutine = position < 0;
      const earlierResult = known.get(position);
      if (earlierResult !== undefined) {
        for (const writer of earlierResult) writers.add(writer);
        continue;
      }

      const edges = isInRoutine ? this.#edgesWithinRoutineInto(-position) : this.#edgesInto(position);
      for (const { from, kind } of edges) {
        if (this.#writes(from, slot)) writers.add(from);
        else reached.add(isInRoutine || kind === 'return' ? -from.address : from.address);
      }
    }
    return [...writers];
  }
}
