import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { DrillRequest } from '../../../operations/control/index.ts';
import type { UpCommandOptions } from '../options.ts';
import { LineSplitter } from './lines.ts';

// The path goes through the package root, because the compiled package has this file in dist and the
// executable in src.
const bin = fileURLToPath(new URL('../../../../src/cli/bin.mjs', import.meta.url));
/** Excludes names that the command line would parse as an option, or could not pass. */
const namePattern = /^[a-z][a-z0-9-]*$/;

/**
 * Runs `holdfast drill` as a child process, so that the drill's clients do not slow down the `up` process.
 * Resolves once the drill has started. Rejects with `failed_precondition` and the child's message if it does
 * not start, and with `invalid_argument` for a malformed drill or system name.
 */
export async function startDrill(
  { drill, system }: DrillRequest,
  { configFile, dataFolder, environment }: UpCommandOptions,
): Promise<object> {
  // `holdfast drill stop` is a valid command too, but starts no drill.
  if (!namePattern.test(drill) || drill === 'stop') throw noSuch('drill', drill);
  if (!namePattern.test(system)) throw noSuch('system', system);
  const options = ['--config', configFile, '--data', dataFolder];
  const child = spawn(process.execPath, [bin, ...options, 'drill', drill, system, '--json'], {
    env: environment,
    stdio: ['ignore', 'pipe', 'pipe'],
    windowsHide: true,
  });
  return new Promise((resolve, reject) => {
    const refuse = (why: string): void => reject(new HoldfastError('failed_precondition', why));
    let complaint = '';
    const complaints = new LineSplitter((line) => {
      complaint ||= line;
    });
    // The child's first line of output reports that the drill has begun. Later events come through the
    // control server.
    child.stdout.once('data', () => {
      resolve({});
      child.stdout.resume();
    });
    child.stderr.on('data', (chunk: Buffer) => complaints.take(chunk));
    child.on('error', (error) => refuse(`The drill cannot be started: ${error.message}`));
    child.on('close', () => {
      complaints.end();
      refuse(complaint || `The drill ${drill} of ${system} ended before it began.`);
    });
  });
}

function noSuch(what: string, name: string): HoldfastError {
  const text = `There is no ${what} ${JSON.stringify(name.slice(0, 80))}. See: npx holdfast drill`;
  return new HoldfastError('invalid_argument', text);
}
