import { HoldfastError } from '../../foundation/std/index.ts';

/** For a mistake in a definition. */
export function refuse(text: string): never {
  throw new HoldfastError('invalid_argument', text);
}

/** For a mistake in a call. A client is not to blame, and sees none of it. */
export const misuse = (text: string): HoldfastError => new HoldfastError('internal', text);
