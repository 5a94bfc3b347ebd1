import { internalPrefix } from '../../../application/service/index.ts';
import type { Fault } from '../../../foundation/host/index.ts';
import { type ProcessStatusRow, requestJson } from '../../../operations/control/index.ts';
import type { PictureLink } from '../../../operations/topology/index.ts';
import { limits } from './limits.ts';
import type { ProcessView } from './wire.ts';

// The faults are read from the processes, so they include those of a terminal and of other tabs.

const faultsPath = `${internalPrefix}faults`;

export interface ProcessWithFaults extends ProcessStatusRow {
  readonly faults: readonly Fault[];
}

const canRespond = ({ state, external, role }: ProcessStatusRow): boolean =>
  (state === 'ready' || state === 'ejected') && external !== true && role !== 'engine';

const requestTo = ({ port }: ProcessStatusRow, key: string) => ({
  port,
  key,
  path: faultsPath,
  waitMs: limits.readTimeoutMs,
});

/** A process that does not respond, or has no such route, is returned without faults. */
export async function withFaults(row: ProcessStatusRow, clusterKey: string): Promise<ProcessWithFaults> {
  if (!canRespond(row)) return { ...row, faults: [] };

  const response = await requestJson<{ faults?: { fault: Fault }[] }>(requestTo(row, clusterKey)).catch(
    () => {},
  );
  return { ...row, faults: response?.faults?.map(({ fault }) => fault) ?? [] };
}

export async function removeFaults(row: ProcessStatusRow, clusterKey: string): Promise<void> {
  const { faults } = await withFaults(row, clusterKey);
  if (faults.length > 0) await requestJson({ ...requestTo(row, clusterKey), method: 'DELETE' });
}

/** All processes of `holdfast up` are on one machine, so the port of a `host:port` identifies one. */
export function processAt<Row extends ProcessStatusRow>(
  address: string,
  rows: readonly Row[],
): Row | undefined {
  const port = Number(address.slice(address.lastIndexOf(':') + 1));
  return rows.find((row) => row.port === port);
}

const seconds = (ms: number): string => `${ms / 1_000} s`;

export function describeFault(fault: Fault, rows: readonly ProcessStatusRow[]): string {
  switch (fault.kind) {
    case 'call': {
      const target = fault.instance ?? fault.service ?? 'all services';
      return fault.drop
        ? `loses its calls to ${target}`
        : `needs ${seconds(fault.delayMs ?? 0)} to reach ${target}`;
    }
    case 'network': {
      const peer = processAt(fault.peer, rows)?.instance ?? fault.peer;
      return fault.drop
        ? `is cut off from ${peer}`
        : `needs ${seconds(fault.delayMs ?? 0)} to reach ${peer}`;
    }
    case 'clock':
      return `has a clock that is ${seconds(fault.offsetMs)} off`;
    case 'disk':
      return fault.full ? 'has a full disk' : 'has a slow disk';
    case 'pause':
      return 'responds to no request';
  }
}

export function processViewOf(row: ProcessWithFaults, rows: readonly ProcessStatusRow[]): ProcessView {
  const { instance, service, state, pid } = row;
  return { instance, service, state, pid, faults: row.faults.map((fault) => describeFault(fault, rows)) };
}

/** Returns a phrase for each process that is not ready, and for each fault. */
export function obstaclesAmong(processes: readonly ProcessView[]): string[] {
  return processes.flatMap(({ instance, state, faults }) =>
    [...(state === 'ready' ? [] : [`is ${state}`]), ...faults].map((phrase) => `${instance} ${phrase}`),
  );
}

/** Gives a link the fault that a process at one of its ends has towards the other. */
export function withLinkFault(link: PictureLink, rows: readonly ProcessWithFaults[]): PictureLink {
  const rowsOf = (box: string): ProcessWithFaults[] =>
    rows.filter(({ instance, service }) => instance === box || service === box);
  const faultsBetween = (from: string, to: string): Fault[] =>
    rowsOf(from).flatMap(({ faults }) =>
      faults.filter((fault) => rowsOf(to).some((row) => affects(fault, row))),
    );

  const [fault] = [...faultsBetween(link.from, link.to), ...faultsBetween(link.to, link.from)];
  if (link.fault !== undefined || (fault?.kind !== 'call' && fault?.kind !== 'network')) return link;
  return { ...link, fault: fault.drop ? 'cut' : `+${seconds(fault.delayMs ?? 0)}` };
}

function affects(fault: Fault, row: ProcessStatusRow): boolean {
  if (fault.kind === 'network') return processAt(fault.peer, [row]) !== undefined;
  if (fault.kind !== 'call') return false;
  return (
    (fault.service ?? row.service) === row.service && (fault.instance ?? row.instance) === row.instance
  );
}
