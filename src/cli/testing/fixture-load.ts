import { setInterval } from 'node:timers/promises';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { SystemLoad } from '../../operations/topology/index.ts';

/** A load generator that prints its context. It exits with code 7 when interrupted. */
export const fixtureLoadGenerator: SystemLoad = {
  summary: 'asks and checks',
  options: [
    ['--kill <instance>', 'kills it'],
    ['--endless', 'goes on until it is interrupted'],
  ],
  async run({ options, interrupted, instancesOf, kill, print, progress }) {
    if (options.kill === '') throw new HoldfastError('invalid_argument', 'Kill whom?');
    if (typeof options.kill === 'string') await kill(options.kill);
    for (let tenth = 0; tenth <= 10; tenth++) progress(tenth / 10, `${tenth} done`);
    if (options.endless) {
      for await (const _ of setInterval(10)) if (interrupted.aborted) break;
    }
    print(JSON.stringify({ options, instances: instancesOf('echo-a') }));
    return interrupted.aborted ? 7 : 0;
  },
};
