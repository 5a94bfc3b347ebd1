import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type ActRequest,
  type ActResponse,
  ask,
  type DownResponse,
  isRefused,
  type ProcessList,
  paths,
} from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';
import { joinCluster } from '../network.ts';
import { actWaitMs } from './act-wait.ts';
import { clusterKeyFile, readClusterKey } from './data-folder.ts';
import { type DrillClient, drillClient } from './drill-client.ts';
import { isAlive, type RunRecord, readRunFile } from './run-file.ts';

/** The client of a running `up`. */
export interface ControlClient {
  readonly record: RunRecord;
  list(): Promise<ProcessList>;
  act(request: ActRequest): Promise<ActResponse>;
  down(): Promise<DownResponse>;
  readonly drills: DrillClient;
}

export type Found =
  | { readonly kind: 'running'; readonly client: ControlClient; readonly list: ProcessList }
  | { readonly kind: 'nothing' }
  /** `up` was killed, and its processes have ended with it. */
  | { readonly kind: 'dead'; readonly record: RunRecord }
  /** The process of `up` is alive but does not respond. */
  | { readonly kind: 'silent'; readonly record: RunRecord }
  /** The cluster key of this `up` is not available. `why` is one sentence. */
  | { readonly kind: 'locked'; readonly record: RunRecord; readonly why: string }
  /** The state is unknown: the run file is corrupt, and no `up` repairs it. */
  | { readonly kind: 'unreadable'; readonly error: unknown };

/** Finds the `up` that a data folder belongs to. */
export async function findRunning(folder: string): Promise<Found> {
  const startedMs = performance.now();
  for (;;) {
    const found = readRunFile(folder);
    if (found.kind === 'none') return { kind: 'nothing' };
    const waitedMs = performance.now() - startedMs;
    if (found.kind === 'unreadable') {
      if (waitedMs > limits.recordHealMaxMs) return found;
    } else {
      const { record } = found;
      if (!isAlive(record)) return { kind: 'dead', record };
      if (record.port !== undefined) return connectAt(folder, record, record.port);
      // `up` has claimed the folder, but is not listening yet.
      if (waitedMs > limits.claimSettleMaxMs) return { kind: 'silent', record };
    }
    await new Promise((resolve) => setTimeout(resolve, limits.portPollMs));
  }
}

async function connectAt(folder: string, record: RunRecord, port: number): Promise<Found> {
  const file = clusterKeyFile(folder);
  try {
    const key = readClusterKey(folder);
    if (key === undefined) return { kind: 'locked', record, why: `${file} is gone.` };
    const client = clientOf(record, port, key);
    const list = await client.list();
    joinCluster(record.tls, list.processes);
    return { kind: 'running', client, list };
  } catch (error) {
    if (isRefused(error)) return { kind: 'dead', record };
    if (!(error instanceof HoldfastError)) return { kind: 'silent', record };
    const changed = error.code === 'unauthenticated';
    return { kind: 'locked', record, why: changed ? `${file} holds another key by now.` : error.message };
  }
}

function clientOf(record: RunRecord, port: number, key: string): ControlClient {
  return {
    record,
    list: () => ask<ProcessList>({ port, key, path: paths.processes, waitMs: limits.controlTimeoutMs }),
    act: (body) => ask<ActResponse>({ port, key, path: paths.act, body, waitMs: actWaitMs(body) }),
    down: () => ask<DownResponse>({ port, key, path: paths.down, body: {}, waitMs: downWaitMs }),
    drills: drillClient(port, key),
  };
}

/** The timeout of `down` allows for three consecutive drains. */
const downWaitMs = 3 * limits.drainMaxMs + limits.controlTimeoutMs;
