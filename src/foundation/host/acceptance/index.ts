export { type ClockStage, clockAcceptance } from './clock.ts';
export { diskAcceptance } from './disk.ts';
export type { DiskStage } from './disk-stage.ts';
export { networkAcceptance } from './network.ts';
export type { NetworkStage } from './network-stage.ts';
export { randomAcceptance } from './random.ts';
export { seedOf } from './seed.ts';
export { type MakeStage, type Stage, untilReal } from './stage.ts';
