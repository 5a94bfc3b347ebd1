import { HoldfastError } from '../../foundation/std/index.ts';

/** Chooses the database of `startServices` and `simulate`. Nothing else reads it, so it moves no data. */
export const testDatabaseVariable = 'HOLDFAST_TEST_DATABASE';

/** How a shell asks for the private server. */
export const testOnPostgresAssignment = `${testDatabaseVariable}=postgresql`;

/** Throws `invalid_argument` for a value that names no database. */
export function testsOnPostgres(environment: NodeJS.ProcessEnv = process.env): boolean {
  const value = environment[testDatabaseVariable] ?? '';
  if (value === 'postgresql') return true;
  if (value === 'sqlite' || value === '') return false;

  // The value is not repeated whole, because a URL may have a password.
  const shown = value.includes('://') ? 'a URL' : JSON.stringify(value);
  const text = `${testDatabaseVariable} must be postgresql, sqlite or empty, not ${shown}.`;
  throw new HoldfastError('invalid_argument', text);
}
