import type { Clock } from './clock.ts';
import type { Disk } from './disk.ts';
import type { Faults } from './faults.ts';
import type { MessageRecord } from './message-record.ts';
import type { Network } from './network.ts';
import type { Random } from './random.ts';

/** A driver's only access to the outside world. There is a real implementation and a simulated one. */
export interface Host {
  readonly clock: Clock;
  readonly random: Random;
  readonly network: Network;
  readonly disk: Disk;
  readonly faults: Faults;
  /** @internal Set in a service's context: the name that its calls and links give to their peers. */
  readonly serviceName?: string | undefined;
  /** @internal Only a real host that allows faults has one. */
  readonly messages?: MessageRecord | undefined;
  /** True in the simulator, where code must not bypass these interfaces to use real sockets or files. */
  readonly isSimulated?: boolean | undefined;
}
