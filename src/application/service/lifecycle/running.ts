import type { Socket } from 'node:net';
import type { Host } from '../../../foundation/host/index.ts';
import type { AssertionFailure } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Discovery, InstanceState } from '../../../network/calls/index.ts';
import type { ServiceContext } from '../define.ts';
import type { RouteIndex } from '../http/route-index.ts';
import type { ServiceLimits } from '../limits.ts';
import type { Variables } from '../settings/environment.ts';
import type { DrainDeadline } from './drain-deadline.ts';

export interface StartOptions {
  readonly host: Host;
  /** The port, unless `PORT` is set. The default, 0, picks a free one. */
  readonly port?: number | undefined;
  /** The address to listen on, unless `HOST` is set; loopback by default. */
  readonly listenOn?: string | undefined;
  /**
   * Several workers share one port, and the kernel distributes the connections (SO_REUSEPORT). `first`
   * refuses a port that another process uses; `further` joins the first worker's port.
   */
  readonly sharesPort?: 'first' | 'further' | undefined;
  /**
   * Whether the service runs in another service's process, in which case only that other service logs
   * `listening`.
   */
  readonly isAuxiliary?: boolean | undefined;
  /** Environment variables; none by default. */
  readonly env?: Variables | undefined;
  /** Finds other services in place of the registry. */
  readonly discovery?: Discovery | undefined;
  /** Overrides the limits in the service's definition, which override the defaults. */
  readonly limits?: Partial<ServiceLimits> | undefined;
  /** Replaces the logger that the environment configures. */
  readonly log?: Logger | undefined;
  readonly onState?: ((news: InstanceStateUpdate) => void) | undefined;
  /**
   * Called when a handler's assertion has failed, after the response. By default the error is thrown
   * uncaught.
   */
  readonly onBug?: ((error: AssertionFailure) => void) | undefined;
}

export interface InstanceStateUpdate {
  readonly state: InstanceState;
  readonly port: number;
  /** Identifies this run of the instance in the registry. */
  readonly incarnation: string;
  /** Whether a registry lists the instance yet; undefined for a service that does not register. */
  readonly listed?: boolean | undefined;
  /** In the state `draining`: how long the instance may wait for its requests, for its supervisor. */
  readonly drainWaitMaxMs?: number | undefined;
}

export interface RunningService {
  readonly name: string;
  /** The instance id in the registry. */
  readonly instance: string;
  readonly host: string;
  readonly port: number;
  /** The base URL, such as `http://127.0.0.1:8080`. */
  readonly address: string;
  /** The metadata that the instance registers with. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
  readonly state: InstanceState;
  readonly log: Logger;
  /** Finishes the requests in flight and stops, all within `timeoutMs`. Two calls share one drain. */
  drain(timeoutMs?: number): Promise<void>;
}

/** @internal A running service, as seen by the process that hosts it together with other services. */
export interface ColocatedService extends RunningService {
  readonly context: ServiceContext;
  readonly isDatabaseReady: boolean;
  readonly drainDeadline: DrainDeadline;
  /** Undefined if `rewriteUrl` decides which route a path has. */
  readonly routeIndex: RouteIndex | undefined;
  acceptsWebSockets(): boolean;
  acceptLocal(socket: Socket): void;
  /**
   * Ends the service's streams and background work, which may still call other services, and keeps serving
   * requests. It is the first half of a drain.
   */
  finishWork(): Promise<unknown>;
}
