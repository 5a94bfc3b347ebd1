import type { Metric } from '../../foundation/telemetry/index.ts';
import type { ProcessConnections } from '../../storage/database/index.ts';

/** @internal Carries the notifications of one service between processes that cannot call each other. */
export interface NotificationRelay {
  send(topic: string): void;
  /** Calls `wake` when another process may have sent the topic, until the returned function is called. */
  subscribe(topic: string, wake: () => void): () => void;
}

/** @internal What a service gets from a process that it shares with other services. */
export interface Colocation {
  /** Whether the service listens on a TCP port. It accepts in-process connections either way. */
  readonly hasPort: boolean;
  /** The parent process listens on the port, and its connections are given to `acceptLocal`. */
  readonly isPortHeldByParent?: boolean | undefined;
  readonly connections: ProcessConnections;
  readonly notificationRelay?: NotificationRelay | undefined;
  /** Set for the one service whose `/ready` and `/metrics` report on the whole process. */
  readonly front?: Front | undefined;
}

interface Front {
  areOthersReady(): boolean;
  /** Returns the metrics of the whole process, given the service's own. */
  withOthers(own: readonly Metric[]): Promise<Metric[]>;
}
