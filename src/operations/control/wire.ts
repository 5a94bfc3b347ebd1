import type { Fault } from '../../foundation/host/index.ts';
import { authorityOf } from '../../foundation/std/index.ts';
import type { ProcessSpec } from '../topology/index.ts';

/** The protocol between `up` and the other commands: JSON over HTTP on loopback, with the cluster key. */

/**
 * The states that a process reports. `ejected`: it is healthy, but an operator took it out of load balancing.
 */
export const selfReportedProcessStates = ['starting', 'ready', 'ejected', 'draining'] as const;
export type SelfReportedProcessState = (typeof selfReportedProcessStates)[number];
export type ProcessState = SelfReportedProcessState | 'stopped' | 'paused' | 'backing-off';

/** One row of `holdfast ps`, and of `ps --json`. */
export interface ProcessStatusRow {
  /** `service`, or which of the platform's own servers it is. */
  readonly role: ProcessSpec['role'];
  readonly service: string;
  readonly instance: string;
  /** Null if it does not run, or if the row comes from a registry. */
  readonly pid: number | null;
  /** Set only in rows that come from a registry. */
  readonly host?: string;
  readonly incarnation?: string;
  readonly port: number;
  /** The instance's zone and traffic weight, or null if the topology does not set them. */
  readonly zone: string | null;
  readonly weight: number | null;
  readonly state: ProcessState;
  /** The number of restarts. */
  readonly restarts: number;
  /** When it entered this state, in ISO 8601 UTC. From a registry, this is its start time or empty. */
  readonly since: string;
  /** Why the process is down or recently failed, or null if there is no problem. */
  readonly problem: string | null;
  /** Set for a `command` service, which has none of Holdfast's endpoints. */
  readonly external?: boolean;
}

/** Whether a process runs, and so may respond to requests. */
export const isListedProcessRunning = ({ pid, host, state }: ProcessStatusRow): boolean =>
  pid !== null || (host !== undefined && state !== 'stopped');

/** Returns a process's base URL, such as `http://127.0.0.1:8080`. */
export const processUrlOf = ({
  host = '127.0.0.1',
  port,
}: Pick<ProcessStatusRow, 'host' | 'port'>): string => `http://${authorityOf({ host, port })}`;

export interface ProcessList {
  readonly id: string;
  readonly pid: number;
  readonly startedAt: string;
  readonly config: string;
  /** `up` is shutting down. */
  readonly draining: boolean;
  /** The address of the console, with its token; null without one. */
  readonly console: string | null;
  readonly processes: readonly ProcessStatusRow[];
  /** The latest events, in order. Drills report their own actions separately. */
  readonly events: readonly ProcessEvent[];
}

/** An operator's action, from any client, or an unrequested exit of a process. */
export interface ProcessEvent {
  /** Milliseconds since the Unix epoch. */
  readonly atMs: number;
  readonly kind: 'action' | 'died';
  /** A description of the event, such as `kill echo-a-1`. */
  readonly text: string;
}

export const processActions = [
  'stop',
  'start',
  'restart',
  'kill',
  'pause',
  'resume',
  'eject',
  'restore',
] as const;
export type ProcessAction = (typeof processActions)[number];

export interface ControlActionRequest {
  readonly action: ProcessAction;
  /** The names of the services or instances that the action applies to. */
  readonly names: readonly string[];
}

export interface ControlActionResult {
  readonly instance: string;
  readonly ok: boolean;
  /** The result in one sentence. */
  readonly text: string;
  /**
   * The command that undoes the action, or that removes whatever prevented it: `npx holdfast resume
   * echo-a-1`.
   */
  readonly undo?: string | undefined;
}

export interface ControlActionResponse {
  readonly results: readonly ControlActionResult[];
  /** What the operator should know, although the action has not failed. */
  readonly warnings?: readonly string[];
}

export interface ShutdownResponse {
  readonly stopped: number;
  readonly tookMs: number;
}

/** A running system and its drills. */
export interface RunningSystemSummary {
  readonly name: string;
  /** A one-line summary, or null if the system has none. */
  readonly summary: string | null;
  readonly services: readonly string[];
  readonly drills: readonly { readonly name: string; readonly summary: string }[];
  /** What a drill of this system changes for good. */
  readonly notice?: string | undefined;
}

export interface RunningSystemList {
  readonly systems: readonly RunningSystemSummary[];
  /** Why faults may not be injected here, or null if they may. */
  readonly refusal: string | null;
  /** The system in which an experiment has broken something. No drill can start meanwhile. */
  readonly experiment?: string | undefined;
}

/**
 * A request to start a drill. The drill lasts as long as the response is open; when that closes, all faults
 * are removed.
 */
export interface DrillRequest {
  readonly drill: string;
  readonly system: string;
}

/** The drill that the console holds while one of the front page's experiments has broken something. */
export const experimentDrillName = 'experiment';

/** Faults by instance. A plan replaces all active faults. */
export type FaultPlan = Readonly<Record<string, readonly Fault[]>>;

/** `healed`: all processes are ready again and have no fault. */
export interface ClearFaultsResponse {
  readonly healed: boolean;
}

export interface StopDrillResponse extends ClearFaultsResponse {
  /** Which drill was stopped; null when there was none. */
  readonly stopped: DrillRequest | null;
}

/** Paths of the control server. */
export const controlServerPaths = {
  processes: '/v1/processes',
  systems: '/v1/systems',
  act: '/v1/act',
  down: '/v1/down',
  /** A POST to this path takes a `DrillRequest`. */
  drill: '/v1/drill',
  /** POST: a DrillRequest. `up` runs it as `holdfast drill` does, and responds once it has begun. */
  drillStart: '/v1/drill/start',
  /**
   * POST: a DrillEvent from the drill's client. GET: all events of the current or last drill, then new ones.
   */
  drillEvents: '/v1/drill/events',
  /** A POST to this path takes an `ActionRequest`. It is refused once the drill is over. */
  drillAct: '/v1/drill/act',
  /** A POST to this path takes a `FaultPlan`. */
  drillFaults: '/v1/drill/faults',
  drillHeal: '/v1/drill/heal',
  drillStop: '/v1/drill/stop',
} as const;
