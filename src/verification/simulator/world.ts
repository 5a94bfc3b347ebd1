import type { Faults } from '../../foundation/host/index.ts';
import type { Prng } from '../../foundation/std/index.ts';
import type { PacketEndpoint } from './packets.ts';
import type { DiskProfile } from './profile.ts';
import type { NetworkFabric } from './stream/stack.ts';
import type { ScheduleProcessCallback } from './stream/wire.ts';
import type { ScheduledEventOwner, VirtualTimeline } from './timeline.ts';
import type { TraceRecorder } from './trace.ts';

/** A host as the destination of messages. */
interface Receiver extends PacketEndpoint {
  receiveMessage(message: unknown, from: string): void;
}

/** State shared by all hosts of a simulation. */
export interface SimulationState {
  readonly seed: number;
  readonly timeline: VirtualTimeline;
  readonly recorder: TraceRecorder;
  readonly internet: NetworkFabric;
  readonly diskPrng: Prng;
  readonly diskProfile: () => DiskProfile;
  readonly hosts: (name: string) => Receiver | undefined;
  readonly describe: (message: unknown) => string;
}

/** State shared by the clock, the network and the disk of one process. */
export interface ProcessContext {
  readonly world: SimulationState;
  readonly host: string;
  readonly life: ScheduledEventOwner;
  readonly post: ScheduleProcessCallback;
  readonly faults: Faults;
}
