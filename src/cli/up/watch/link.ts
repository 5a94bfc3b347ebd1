// Loads and links the ES modules named on the command line without running any of them. Sends its parent the
// files that they consist of, and fails as Node would on a syntax error or a missing import.

import { ModuleLinker } from './linker.ts';

// With this flag, the parent gets one list of files for each module, and otherwise one list for all.
const wantsEach = process.argv[2] === '--each';
const named = process.argv.slice(wantsEach ? 3 : 2);

const linker = new ModuleLinker();
const failure = await linker.link(named);

const lists = wantsEach ? named.map((file) => linker.filesOf([file])) : linker.filesOf(named);
await new Promise((resolve) => process.send?.(lists, resolve));
process.disconnect?.();
if (typeof failure?.error === 'string') {
  process.stderr.write(failure.error);
  process.exitCode = 1;
} else if (failure !== undefined) {
  throw failure.error;
}
