import type { OperationOrderGraph } from './graph.ts';
import { elementAt, noOperationIndex } from './ints.ts';

const state = { unseen: 0, open: 1, done: 2 } as const;

/**
 * Returns the operations of a cycle in order, or undefined if there is none. The depth-first search follows
 * predecessors, and keeps its stack in an array because a path can be as long as the history.
 */
export function findCycle(graph: OperationOrderGraph): readonly number[] | undefined {
  const states = new Int32Array(graph.count);
  const stack = new Int32Array(graph.count);
  /** For each operation on the stack, the index of the next predecessor to visit. */
  const next = new Int32Array(graph.count);

  for (let root = 0; root < graph.count; root++) {
    if (elementAt(states, root) !== state.unseen) continue;

    let depth = 1;
    stack[0] = root;
    states[root] = state.open;

    while (depth > 0) {
      const operation = elementAt(stack, depth - 1);
      const index = elementAt(next, operation);
      next[operation] = index + 1;

      const before = graph.predecessor(operation, index);
      if (before === undefined) {
        states[operation] = state.done;
        depth--;
        continue;
      }
      if (before === noOperationIndex || elementAt(states, before) === state.done) continue;

      const isOnStack = elementAt(states, before) === state.open;
      if (isOnStack) return [...stack.subarray(stack.indexOf(before), depth)].reverse();

      states[before] = state.open;
      stack[depth] = before;
      depth++;
    }
  }
  return undefined;
}
