import type { ProcessRow, ProcessState } from '../../operations/control/index.ts';
import type { Output } from './output.ts';
import { type Cell, tableLines } from './table.ts';

const paints: Readonly<Record<ProcessState, string>> = {
  starting: '33',
  ready: '32',
  ejected: '35',
  draining: '33',
  stopped: '2',
  paused: '35',
  'backing-off': '31',
};

/**
 * Formats the process table. `detailed` adds restarts, uptime, and any zones and weights that the topology
 * sets. Problems are always shown.
 */
export function processTable(
  output: Output,
  rows: readonly ProcessRow[],
  options: { readonly detailed: boolean; readonly wallMs: number; readonly indent?: string },
): string[] {
  const troubled = rows.some(({ problem }) => problem !== null);
  // A registry knows where an instance is, but neither its pid nor its restarts.
  const isRegistered = rows.some(({ host }) => host !== undefined);
  const zoned = options.detailed && rows.some(({ zone }) => zone !== null);
  const weighted = options.detailed && rows.some(({ weight }) => weight !== null);
  const columns = [
    // This column can be dropped, because the instance's name starts with the service's.
    { title: 'service', spare: true },
    { title: 'instance' },
    isRegistered ? { title: 'host' } : { title: 'pid', right: true },
    { title: 'port', right: true },
    ...(zoned ? [{ title: 'zone' }] : []),
    ...(weighted ? [{ title: 'weight', right: true }] : []),
    { title: 'state' },
    ...(options.detailed
      ? [
          ...(isRegistered ? [] : [{ title: 'restarts', right: true, spare: true }]),
          { title: 'since', right: true },
        ]
      : []),
    ...(troubled ? [{ title: 'problem' }] : []),
  ];
  const cells = rows.map((row): Cell[] => [
    { text: row.service },
    { text: row.instance },
    { text: String(row.host ?? row.pid ?? '-') },
    { text: String(row.port) },
    ...(zoned ? [{ text: row.zone ?? '-' }] : []),
    ...(weighted ? [{ text: row.weight === null ? '-' : String(row.weight) }] : []),
    { text: row.state, paint: paints[row.state] },
    ...(options.detailed
      ? [
          ...(isRegistered
            ? []
            : [{ text: String(row.restarts), paint: row.restarts > 0 ? '33' : undefined }]),
          { text: row.since === '' ? '-' : age(options.wallMs - Date.parse(row.since)) },
        ]
      : []),
    { text: row.problem ?? '', paint: '31' },
  ]);
  return tableLines(output, columns, cells, options.indent);
}

/** `8 s`, `5 min`, `3 h`, `2 d`. */
export function age(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 86_400 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}
