export { watchCache } from './cache.ts';
export { watchCausalStore } from './causal-store.ts';
export { countEvents, type ProtocolEvent } from './events.ts';
export { watchReplicatedLog } from './replicated-log.ts';
