import type { Model } from '../model.ts';

/** A register's value, or null if it is empty. Values are compared with `===`, so NaN is not allowed. */
export type RegisterValue = string | number | boolean | null;

export type RegisterInput =
  | { readonly type: 'read' }
  | { readonly type: 'write'; readonly value: RegisterValue }
  /** Compare-and-swap: writes `value` if the register holds `expected`. */
  | { readonly type: 'cas'; readonly expected: RegisterValue; readonly value: RegisterValue };

/** The value that a read returned, or whether a compare-and-swap succeeded. A write's output is ignored. */
export type RegisterOutput = RegisterValue | undefined;

/** One value that can be read, written, compared and swapped. */
export function registerModel(
  initial: RegisterValue = null,
): Model<RegisterValue, RegisterInput, RegisterOutput> {
  return {
    initial: () => initial,
    step(state, input, known) {
      switch (input.type) {
        case 'read':
          return known === undefined || known.output === state ? state : undefined;
        case 'write':
          return input.value;
        case 'cas': {
          const isEqual = state === input.expected;
          if (known !== undefined && known.output !== isEqual) return undefined;
          return isEqual ? input.value : state;
        }
      }
    },
    effect(input, known) {
      if (input.type === 'write') return 'overwrites';
      return input.type === 'read' || known?.output === false ? 'observes' : 'changes';
    },
    stateKey: keyOf,
    inputKey(input) {
      switch (input.type) {
        case 'read':
          return 'read';
        case 'write':
          return `write ${keyOf(input.value)}`;
        case 'cas':
          return `cas ${JSON.stringify([keyOf(input.expected), keyOf(input.value)])}`;
      }
    },
    partition: (history) => [history],
    describe(input, known) {
      switch (input.type) {
        case 'read':
          return known === undefined ? 'read' : `read -> ${nameOf(known.output)}`;
        case 'write':
          return `write ${nameOf(input.value)}`;
        case 'cas': {
          const text = `cas ${nameOf(input.expected)} to ${nameOf(input.value)}`;
          return known === undefined ? text : `${text} -> ${known.output === true ? 'done' : 'refused'}`;
        }
      }
    },
    describeState: (state) => `the value is ${nameOf(state)}`,
  };
}

function keyOf(value: RegisterValue): string {
  return `${typeof value} ${value}`;
}

function nameOf(value: RegisterOutput): string {
  return value === null ? 'nothing' : JSON.stringify(value);
}
