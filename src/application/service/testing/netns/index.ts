/**
 * Network namespaces with injectable faults. They are a separate entry point, as not every machine has them.
 */
export { type Machine, Network } from '../netns.ts';
