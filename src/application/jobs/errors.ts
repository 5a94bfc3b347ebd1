import { HoldfastError } from '../../foundation/std/index.ts';

/** Throws the error for a mistake in a job or schedule definition. */
export function refuse(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

/** The error for a mistake in a call by the program. The client is not at fault and sees no details. */
export const misuse = (text: string): HoldfastError => new HoldfastError('internal', text);
