// Preloaded into the process that `holdfast run` becomes, because a lock does not survive `execve`.
import { describeError } from '../../foundation/std/index.ts';
import { claimData, dataDirOf } from '../../storage/data-folder/index.ts';

const dataFolder = process.env.HOLDFAST_CLAIM;
// The threads and children of the service inherit this preload, and need no claim of their own.
delete process.env.HOLDFAST_CLAIM;

try {
  if (dataFolder) {
    process.once(
      'exit',
      claimData(dataFolder, { command: 'run', dataDir: dataDirOf(process.env, process.cwd()) }),
    );
  }
} catch (error) {
  process.stderr.write(`${describeError(error)}\n`);
  process.exit(1);
}
