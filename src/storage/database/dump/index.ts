/** Dumps and loads a whole PostgreSQL database with the installed programs, for `backup` and `restore`. */

export { requireClientProgram } from './client-program.ts';
export { type DatabaseFacts, DirectConnection, directUrlVariable } from './direct-connection.ts';
export { LoadTarget, restoreIdFor } from './load-target.ts';
export { DumpSource } from './source.ts';
