import { fileURLToPath } from 'node:url';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { VirtualProcess } from './process.ts';

/** The URL of Holdfast's `src` or `dist` folder. */
export const holdfastSourceFolderUrl = new URL('../../', import.meta.url).href;

const socket = ['used the real network', 'use TCP, with a stand-in in `externals`'] as const;
const file = ['used the real file system', 'use readFile, writeFile or copyFile in a service'] as const;
const program = ['started a process', 'replace it with a service or a stand-in in `externals`'] as const;

/**
 * For each type of async resource that would leave the simulation: a description of what happened, and what
 * to do instead.
 */
export const sandboxEscapeAdviceByResource: Readonly<Record<string, readonly [string, string]>> = {
  TCPWRAP: socket,
  TCPSERVERWRAP: socket,
  UDPWRAP: socket,
  GETADDRINFOREQWRAP: socket,
  GETNAMEINFOREQWRAP: socket,
  QUERYWRAP: socket,
  FSREQCALLBACK: file,
  FSREQPROMISE: file,
  FSEVENTWRAP: file,
  PROCESSWRAP: program,
  WORKER: ['started a thread', 'do the work in this thread'],
};

/** Code did something that cannot be simulated. This does not indicate a bug in the services. */
export class SimulationEscapeError extends HoldfastError {
  static readonly callerPlace = callerPlace;

  constructor(what: string, instead: string, place = callerPlace()) {
    const at = place === undefined ? '' : ` at ${place}`;
    super('failed_precondition', `The code left the simulation${at}: it ${what}. Instead, ${instead}.`);
  }
}

/** Ends the run even if the calling code catches the error. */
export function throwSimulationEscape(process: VirtualProcess, what: string, instead: string): never {
  const error = new SimulationEscapeError(what, instead);
  if (process.isAlive) process.universe.scheduler.fail(error);
  throw error;
}

/** Returns the innermost stack frame that is in the user's own code, or else in a package. */
function callerPlace(): string | undefined {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 100;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  const frames = stack.matchAll(/^ +at (?:.*\(|async )?((?:file:\/\/|\/|[A-Z]:\\).*)(:\d+:\d+)\)?$/gm);

  const places = [...frames]
    .map(
      ([, source = '', position]) =>
        (source.startsWith('file:') ? fileURLToPath(source) : source) + position,
    )
    .filter(
      (place) => !place.startsWith(fileURLToPath(holdfastSourceFolderUrl)) || place.includes('.test.ts:'),
    );
  return places.find((place) => !/[\\/]node_modules[\\/]/.test(place)) ?? places[0];
}
