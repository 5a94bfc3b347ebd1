import type { ProcessState, ProcessStatusRow } from '../../operations/control/index.ts';
import type { TerminalOutput, TextStyle } from './output.ts';
import { formatTableLines, type TableColumn } from './table.ts';

const paints: Readonly<Record<ProcessState, TextStyle>> = {
  starting: 'yellow',
  ready: 'green',
  ejected: 'magenta',
  draining: 'yellow',
  stopped: 'dim',
  paused: 'magenta',
  'backing-off': 'red',
};

/**
 * Formats the process table. `detailed` adds restarts, uptime, and any zones and weights that the topology
 * sets. Problems are always shown.
 */
export function formatProcessTable(
  output: TerminalOutput,
  rows: readonly ProcessStatusRow[],
  options: { readonly detailed: boolean; readonly wallMs: number; readonly indent?: string },
): string[] {
  const { detailed, wallMs, indent } = options;
  const lacks = (key: keyof ProcessStatusRow): boolean => rows.every((row) => row[key] === null);
  // Rows that come from a registry have an instance's host, but neither its pid nor its restart count.
  const isRegistered = rows.some(({ host }) => host !== undefined);
  const uptime = ({ since }: ProcessStatusRow): string =>
    since === '' ? '-' : formatAge(wallMs - Date.parse(since));
  const columns: TableColumn<ProcessStatusRow>[] = [
    // This column can be dropped, because the instance's name starts with the service's.
    { title: 'service', value: (row) => row.service, spare: true },
    { title: 'instance', value: (row) => row.instance },
    { title: 'host', value: (row) => row.host ?? '-', hidden: !isRegistered },
    { title: 'pid', value: (row) => row.pid ?? '-', right: true, hidden: isRegistered },
    { title: 'port', value: (row) => row.port, right: true },
    { title: 'zone', value: (row) => row.zone ?? '-', hidden: !detailed || lacks('zone') },
    {
      title: 'weight',
      value: (row) => row.weight ?? '-',
      right: true,
      hidden: !detailed || lacks('weight'),
    },
    { title: 'state', value: (row) => row.state, paint: (row) => paints[row.state] },
    {
      title: 'restarts',
      value: (row) => row.restarts,
      paint: (row) => (row.restarts > 0 ? 'yellow' : undefined),
      right: true,
      spare: true,
      hidden: !detailed || isRegistered,
    },
    { title: 'since', value: uptime, right: true, hidden: !detailed },
    { title: 'problem', value: (row) => row.problem ?? '', paint: () => 'red', hidden: lacks('problem') },
  ];
  return formatTableLines(output, columns, rows, indent);
}

/** Formats an age, such as `8 s`, `5 min`, `3 h` or `2 d`. */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 86_400 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} d`;
}
