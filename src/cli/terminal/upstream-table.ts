import type { EndpointState, UpstreamState } from '../../network/calls/index.ts';
import type { TerminalOutput, TextStyle } from './output.ts';
import { formatTableLines, type TableColumn } from './table.ts';

const paints: Readonly<Record<EndpointState['use'], TextStyle>> = {
  preferred: 'green',
  reserve: 'dim',
  ejected: 'red',
  avoided: 'yellow',
  full: 'yellow',
  'not-ready': 'dim',
};

/** Formats one caller's view of one service: a summary line, then a row per instance. */
export function formatUpstreamTable(
  output: TerminalOutput,
  caller: string,
  upstream: UpstreamState,
): string[] {
  const { service, lookup, why, instances } = upstream;
  const head = `${output.bold(caller)} calls ${output.bold(service)}: ${summaryOf(upstream)}`;
  if (lookup === 'unreachable') return [head, `  It cannot be looked up: ${why}`];
  if (instances.length === 0) return [head, '  No instance is known.'];
  const hasZones = instances.some(({ zone }) => zone !== undefined);
  const hasWeights = instances.some(({ weight }) => weight !== 1);
  const columns: TableColumn<EndpointState>[] = [
    { title: 'instance', value: (row) => row.id },
    { title: 'address', value: (row) => row.address, spare: true },
    { title: 'zone', value: (row) => row.zone ?? '-', hidden: !hasZones },
    { title: 'weight', value: (row) => row.weight, right: true, hidden: !hasWeights },
    { title: 'in flight', value: (row) => row.inFlight + row.streams, right: true },
    { title: 'latency', value: (row) => `${row.latencyMs} ms`, right: true },
    { title: 'score', value: (row) => row.score, right: true, spare: true },
    { title: 'good', value: (row) => row.good, right: true, spare: true },
    {
      title: 'bad',
      value: (row) => row.bad,
      right: true,
      paint: (row) => (row.bad > 0 ? 'red' : undefined),
    },
    { title: 'chosen', value: (row) => row.picks, right: true },
    { title: 'use', value: (row) => row.use, paint: (row) => paints[row.use] },
    { title: 'why', value: (row) => row.why },
  ];
  return [head, ...formatTableLines(output, columns, instances, '  '), ...latestLine(upstream)];
}

function latestLine({ choices: [latest] }: UpstreamState): string[] {
  if (latest === undefined) return [];
  const { agoMs, instance, by, passedOver = [] } = latest;
  const passed = passedOver.map((each) => `${each.instance} (${each.why})`).join(', ');
  const why = passed === '' ? '' : `, passing over ${passed}`;
  return [`  The latest attempt went to ${instance} ${(agoMs / 1_000).toFixed(1)} s ago, by ${by}${why}.`];
}

function summaryOf({ balance, p99Ms, retriesLeft, queued, inFlightMax }: UpstreamState): string {
  const p99 = p99Ms === undefined ? 'p99 not known yet' : `p99 ${p99Ms} ms`;
  const parts = [
    balance,
    p99,
    `${retriesLeft} retries in the budget`,
    `at most ${inFlightMax} in flight each`,
  ];
  if (queued > 0) parts.push(`${queued} calls wait for capacity`);
  return `${parts.join(', ')}.`;
}
