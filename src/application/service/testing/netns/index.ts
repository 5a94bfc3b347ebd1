/** Machines with cables that can be pulled. Apart from the rest: not every machine can make them. */
export { type Machine, Network } from '../netns.ts';
