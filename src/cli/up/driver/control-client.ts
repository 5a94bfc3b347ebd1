import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ClearFaultsResponse,
  type ControlActionRequest,
  type ControlActionResponse,
  controlServerPaths,
  type DrillEvent,
  type DrillRequest,
  type FaultPlan,
  isConnectionRefused,
  type ProcessList,
  requestJson,
  type ShutdownResponse,
  type StopDrillResponse,
  sendControlRequest,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { useClusterCertificate } from '../network.ts';
import { clusterKeyFile, readClusterKey } from './data-folder.ts';
import { isSupervisorAlive, readSupervisorPidFile, type SupervisorPidRecord } from './run-file.ts';

/** The client of a running `up`. */
export interface SupervisorControlClient {
  readonly record: SupervisorPidRecord;
  list(): Promise<ProcessList>;
  act(request: ControlActionRequest): Promise<ControlActionResponse>;
  down(): Promise<ShutdownResponse>;
  readonly drills: SupervisorDrillClient;
}

/** The drill operations of a running `up`. */
export interface SupervisorDrillClient {
  /**
   * Starts a drill, which lasts until it is stopped or this process exits. The returned signal is aborted
   * then. Rejects with `failed_precondition` if the drill cannot start now.
   */
  hold(request: DrillRequest): Promise<AbortSignal>;
  tell(event: DrillEvent): Promise<unknown>;
  /** Applies an action, as `holdfast kill` and similar commands do. It is rejected once the drill is over. */
  act(request: ControlActionRequest): Promise<ControlActionResponse>;
  /** Replaces all active faults with this plan. */
  impose(plan: FaultPlan): Promise<unknown>;
  /** Removes every fault that a drill may have injected. */
  heal(): Promise<ClearFaultsResponse>;
  /** Stops the running drill, whichever client started it. Resolves when all faults are removed. */
  stop(): Promise<StopDrillResponse>;
}

export type SupervisorLookupResult =
  | { readonly kind: 'running'; readonly client: SupervisorControlClient; readonly list: ProcessList }
  | { readonly kind: 'nothing' }
  /** `up` was killed, and its processes have ended with it. */
  | { readonly kind: 'dead'; readonly record: SupervisorPidRecord }
  /** The process of `up` is alive but does not respond. */
  | { readonly kind: 'silent'; readonly record: SupervisorPidRecord }
  /** The cluster key of this `up` is not available. `why` is one sentence. */
  | { readonly kind: 'locked'; readonly record: SupervisorPidRecord; readonly why: string }
  /** The state is unknown: the pid file `up.json` is corrupt, and no running `up` repairs it. */
  | { readonly kind: 'unreadable'; readonly error: unknown };

/** Finds the `up` that a data folder belongs to. */
export async function findRunningSupervisor(folder: string): Promise<SupervisorLookupResult> {
  const startedMs = performance.now();
  for (;;) {
    const found = readSupervisorPidFile(folder);
    if (found.kind === 'none') return { kind: 'nothing' };
    const waitedMs = performance.now() - startedMs;
    if (found.kind === 'unreadable') {
      if (waitedMs > limits.recordHealMaxMs) return found;
    } else {
      const { record } = found;
      if (!isSupervisorAlive(record)) return { kind: 'dead', record };
      if (record.port !== undefined) return connectAt(folder, record, record.port);
      // `up` has claimed the folder, but is not listening yet.
      if (waitedMs > limits.claimSettleMaxMs) return { kind: 'silent', record };
    }
    await setTimeout(limits.portPollMs);
  }
}

async function connectAt(
  folder: string,
  record: SupervisorPidRecord,
  port: number,
): Promise<SupervisorLookupResult> {
  const file = clusterKeyFile(folder);
  try {
    const key = readClusterKey(folder);
    if (key === undefined) return { kind: 'locked', record, why: `${file} is gone.` };
    const client = clientOf(record, port, key);
    const list = await client.list();
    useClusterCertificate(record.tls, list.processes);
    return { kind: 'running', client, list };
  } catch (error) {
    if (isConnectionRefused(error)) return { kind: 'dead', record };
    if (!(error instanceof HoldfastError)) return { kind: 'silent', record };
    const changed = error.code === 'unauthenticated';
    return { kind: 'locked', record, why: changed ? `${file} holds another key by now.` : error.message };
  }
}

/** These actions wait for a drain, whose length the process decides. */
const drainingActions: readonly string[] = ['stop', 'start', 'restart'];
const actWaitMs = ({ action }: ControlActionRequest): number =>
  drainingActions.includes(action) ? limits.actionMaxMs : limits.readyWaitMaxMs + limits.controlTimeoutMs;
const healWaitMs = limits.healMaxMs + limits.controlTimeoutMs;

function clientOf(record: SupervisorPidRecord, port: number, key: string): SupervisorControlClient {
  return {
    record,
    list: () =>
      requestJson({ port, key, path: controlServerPaths.processes, waitMs: limits.controlTimeoutMs }),
    act: (body) => requestJson({ port, key, path: controlServerPaths.act, body, waitMs: actWaitMs(body) }),
    down: () =>
      requestJson({ port, key, path: controlServerPaths.down, body: {}, waitMs: limits.actionMaxMs }),
    drills: createSupervisorDrillClient(port, key),
  };
}

export function createSupervisorDrillClient(port: number, key: string): SupervisorDrillClient {
  return {
    async hold(body) {
      const response = await sendControlRequest({ port, key, path: controlServerPaths.drill, body });
      const lost = new AbortController();
      response.on('close', () => lost.abort()).resume();
      return lost.signal;
    },
    tell: (body) =>
      requestJson({
        port,
        key,
        path: controlServerPaths.drillEvents,
        body,
        waitMs: limits.controlTimeoutMs,
      }),
    act: (body) =>
      requestJson({ port, key, path: controlServerPaths.drillAct, body, waitMs: actWaitMs(body) }),
    impose: (body) =>
      requestJson({ port, key, path: controlServerPaths.drillFaults, body, waitMs: healWaitMs }),
    heal: () =>
      requestJson({ port, key, path: controlServerPaths.drillHeal, body: {}, waitMs: healWaitMs }),
    stop: () =>
      requestJson({ port, key, path: controlServerPaths.drillStop, body: {}, waitMs: healWaitMs }),
  };
}
