import { memo, useState } from 'react';
import type { ProcessAction } from '../../../../operations/control/index.ts';
import type { InstanceRow, UpstreamInstanceWarning } from '../../wire.ts';
import { runProcessAction } from '../live/act.ts';
import { useObservable } from '../live/cell.ts';
import { displayedTimeMs } from '../live/past.ts';
import {
  formatAge,
  formatBytes,
  formatDuration,
  formatErrorRate,
  formatPercent,
  formatRate,
} from '../parts/format.ts';
import { HealthDot, healthLabel, instanceHealthOf } from '../parts/health.tsx';
import { ScrollableTable } from '../parts/table.tsx';

const columns = ['Instance', 'State', 'Requests/s', 'Errors', 'p99', 'In flight', 'CPU', 'Memory'];

/** Shows each instance's metrics, its health as seen by its callers, and the actions available for it. */
export function InstanceTable({
  rows,
  atMs,
}: {
  readonly rows: readonly InstanceRow[];
  readonly atMs: number;
}) {
  // Actions are available only in the live view, not while a past time is shown.
  const isLive = useObservable(displayedTimeMs) === undefined;
  return (
    <ScrollableTable className="instances" columns={[...columns, isLive ? 'Actions' : '']}>
      {rows.map((row) => (
        <Row key={row.instance} row={row} isLive={isLive} atMs={roundedMs(row, atMs)} />
      ))}
    </ScrollableTable>
  );
}

/**
 * Rounds the time to the precision that the row displays, so that only rows that show seconds are re-rendered
 * every second.
 */
function roundedMs(row: InstanceRow, atMs: number): number {
  const sinceMs = Date.parse(row.since) || 0;
  const isHealthy = instanceHealthOf(row, atMs) === 'ready' && row.doubts.length === 0;
  return isHealthy && atMs - sinceMs > 60_000 ? atMs - ((atMs - sinceMs) % 60_000) : atMs;
}

interface RowProps {
  readonly row: InstanceRow;
  readonly isLive: boolean;
  readonly atMs: number;
}

const Row = memo(function Row({ row, isLive, atMs }: RowProps) {
  const { instance, port, traffic, inFlight, inFlightMax, latencyMs, doubts, problem, restarts, since } =
    row;
  // A caller's warning is omitted if the instance's own state already shows that it is not ready, as after an
  // operator's ejection.
  const concerns = doubts.filter(({ use }) => row.state === 'ready' || use !== 'not-ready');
  const isLeader = row.protocol['log.leading'] === 1;
  const health = instanceHealthOf(row, atMs);
  return (
    <tr data-health={health}>
      <th scope="row">
        {instance} <small>:{port}</small>
      </th>
      <td>
        <span className="state">
          <HealthDot health={health} /> {healthLabel(health)}
          {isLeader && ', leader'}
        </span>
        <small>
          {since !== '' && `for ${formatAge(atMs - Date.parse(since))}`}
          {restarts > 0 && `, restarted ${restarts === 1 ? 'once' : `${restarts} times`}`}
        </small>
        {problem !== null && <small className="wrong">{problem}</small>}
        {concernTexts(concerns, atMs).map((text) => (
          <small key={text} className={concerns.every(({ isExpired }) => isExpired) ? undefined : 'wrong'}>
            {text}
          </small>
        ))}
      </td>
      <td>{formatRate(traffic?.perS)}</td>
      <td data-bad={!!traffic?.errorsPerS || undefined}>
        {traffic === null ? '–' : formatErrorRate(traffic)}
      </td>
      <td>
        {formatDuration(traffic?.p99Ms)}
        {traffic?.p99Ms == null && !!latencyMs && (
          <small>caller estimate {formatDuration(latencyMs)}</small>
        )}
      </td>
      <td>
        {inFlightMax === 0 ? '–' : inFlight}
        {inFlightMax > 0 && <small>of {inFlightMax}</small>}
      </td>
      <td>{row.cpu === null ? '–' : formatPercent(row.cpu)}</td>
      <td>{formatBytes(row.memoryBytes)}</td>
      <td>{isLive && <Actions row={row} />}</td>
    </tr>
  );
});

/**
 * Returns one line per distinct warning from callers:
 * `gateway ejected it: 5 failures in a row; probe in 4 s`.
 */
function concernTexts(doubts: readonly UpstreamInstanceWarning[], atMs: number): string[] {
  const alike = Map.groupBy(doubts, (doubt) => describeConcern(doubt, atMs));
  return [...alike].map(([text, by]) => `${by.map(({ caller }) => caller).join(', ')} ${text}`);
}

function describeConcern({ use, why, probeAtMs }: UpstreamInstanceWarning, atMs: number): string {
  const next =
    probeAtMs === null
      ? ''
      : `; probe ${probeAtMs > atMs ? `in ${formatAge(probeAtMs - atMs)}` : 'with the next call'}`;
  return `${use === 'ejected' ? 'ejected it' : 'skipped it'}: ${why}${next}`;
}

const running: readonly ProcessAction[] = ['kill', 'pause', 'restart', 'stop'];
const words: Readonly<Record<ProcessAction, string>> = {
  kill: 'Kill',
  pause: 'Pause',
  resume: 'Resume',
  restart: 'Restart',
  stop: 'Drain',
  start: 'Start',
  eject: 'Eject',
  restore: 'Restore',
};

function actionsFor({ role, state, host }: InstanceRow): readonly ProcessAction[] {
  // Only `holdfast up` can act on a process.
  if (host !== undefined) return [];
  // A paused or stopped console could not offer to undo that.
  if (role === 'console') return ['kill', 'restart'];
  if (state === 'stopped') return ['start'];
  if (state === 'paused') return ['resume', 'kill'];
  if (state === 'ejected') return ['restore', ...running];
  // Only services are discovered through the registry, so processes with any other role cannot be ejected.
  return state === 'ready' && role === 'service' ? ['eject', ...running] : running;
}

function Actions({ row }: { readonly row: InstanceRow }) {
  const { instance } = row;
  const [inFlight, setInFlight] = useState<ProcessAction | undefined>();
  return (
    <span className="actions">
      {actionsFor(row).map((action) => (
        <button
          key={action}
          type="button"
          aria-label={`${words[action]} ${instance}`}
          aria-busy={inFlight === action || undefined}
          disabled={inFlight !== undefined}
          onClick={() => {
            setInFlight(action);
            void runProcessAction(action, instance).finally(() => setInFlight(undefined));
          }}
        >
          {words[action]}
        </button>
      ))}
    </span>
  );
}
