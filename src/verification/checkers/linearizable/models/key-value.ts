import type { Model } from '../model.ts';
import { type RegisterInput, type RegisterOutput, type RegisterValue, registerModel } from './register.ts';

export type KeyValueInput = { readonly key: string } & (
  | { readonly type: 'get' }
  | { readonly type: 'put'; readonly value: RegisterValue }
  | { readonly type: 'delete' }
  /** Compare-and-swap. A missing key counts as null. */
  | { readonly type: 'cas'; readonly expected: RegisterValue; readonly value: RegisterValue }
);

const register = registerModel();

/**
 * A key-value store in which each key is a separate, initially empty register, and is checked as its own
 * partition of the history.
 */
export const keyValueModel: Model<RegisterValue, KeyValueInput, RegisterOutput> = {
  ...register,
  step: (state, input, known) => register.step(state, ofRegister(input), known),
  effect: (input, known) => register.effect(ofRegister(input), known),
  inputKey: (input) => register.inputKey(ofRegister(input)),
  partition: (history) => Map.groupBy(history, ({ input }) => input.key).values(),
  describe(input, known) {
    const text = register.describe(ofRegister(input), known);
    return input.type === 'delete'
      ? `delete ${input.key}`
      : text.replace(/^\w+/, `${input.type} ${input.key}`);
  },
};

function ofRegister(input: KeyValueInput): RegisterInput {
  switch (input.type) {
    case 'get':
      return { type: 'read' };
    case 'put':
      return { type: 'write', value: input.value };
    case 'delete':
      return { type: 'write', value: null };
    case 'cas':
      return { type: 'cas', expected: input.expected, value: input.value };
  }
}
