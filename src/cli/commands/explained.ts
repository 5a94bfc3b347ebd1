import { describeError, keyHeader } from '../../foundation/std/index.ts';
import type { UpstreamState } from '../../network/calls/index.ts';
import { type ProcessStatusRow, processUrlOf } from '../../operations/control/index.ts';
import type { CommandInvocation } from '../invocation.ts';
import { limits } from '../limits.ts';

/** A running process's view of the services that it calls. */
export interface CallerUpstreamsView {
  readonly caller: string;
  readonly upstreams: readonly UpstreamState[];
}

/** Returns undefined, and prints a line that says so, if the process does not respond. */
export async function fetchCallerUpstreamsView(
  row: ProcessStatusRow,
  service: string,
  key: string | undefined,
  { err }: CommandInvocation,
): Promise<CallerUpstreamsView | undefined> {
  const { instance, state } = row;
  if (state === 'paused') {
    err.line(`${instance} is paused: it cannot report its upstreams.`);
    return undefined;
  }
  try {
    const path = `/_holdfast/calls?service=${encodeURIComponent(service)}`;
    const { upstreams } = (await getJson(row, path, key)) as Omit<CallerUpstreamsView, 'caller'>;
    return { caller: instance, upstreams };
  } catch (error) {
    err.line(`${instance} does not report its upstreams (${describeError(error)}).`);
    return undefined;
  }
}

/**
 * Lists the service's registrations, including instances that `up` did not start. The list is empty if the
 * registry does not respond.
 */
export async function listRegisteredInstances(
  service: string,
  processes: readonly ProcessStatusRow[],
  key: string | undefined,
): Promise<readonly string[]> {
  const registry = processes.find(({ role, state }) => role === 'registry' && state === 'ready');
  if (registry === undefined) return [];
  try {
    const path = `/v1/services/${encodeURIComponent(service)}`;
    const { instances } = (await getJson(registry, path, key)) as {
      readonly instances: readonly { readonly host: string; readonly port: number }[];
    };
    return instances.map(({ host, port }) => `${host}:${port}`);
  } catch {
    return [];
  }
}

/** Rejects if the response is missing, late or an error. */
async function getJson(row: ProcessStatusRow, path: string, key: string | undefined): Promise<unknown> {
  const response = await fetch(processUrlOf(row) + path, {
    signal: AbortSignal.timeout(limits.explainTimeoutMs),
    headers: key === undefined ? {} : { [keyHeader]: key },
  });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}
