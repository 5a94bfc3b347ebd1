import { HoldfastError } from '../../foundation/std/index.ts';

export { throwInvalidDefinition as refuse } from '../background/index.ts';

/** The error for a service that misuses the jobs API. It is `internal`, so HTTP clients see no details. */
export const jobApiMisuseError = (text: string): HoldfastError => new HoldfastError('internal', text);
