import { virtualEpochMs } from '../../virtual-node/index.ts';
import { type CallReply, isSuccessReply, replyOutcomeOf, type SimulatedCall } from '../calls/call.ts';
import { fieldNamesInJsonPath, type JsonLeaf, jsonLeavesOf, stringifyLeniently } from '../calls/values.ts';
import type { RowsByTable } from '../tables/store.ts';
import { columnValueLookupKey, multisetDifference, type TrialObservation } from './observation.ts';

export interface TrialComparisonOptions {
  /** Ignores attempt counters and version columns, which an interrupted or refused attempt may increment. */
  readonly ignoresCounters?: boolean | undefined;
}

/**
 * A row that was added (`+`) or removed (`-`), or a request to an external API (`>`), without the values that
 * vary between runs.
 */
export interface ObservedSideEffect {
  readonly sign: '+' | '-' | '>';
  readonly table: string;
  readonly cells: readonly string[];
}

export const formatSideEffectLine = ({ sign, table, cells }: ObservedSideEffect): string =>
  `${sign} ${table}  ${cells.join(' ')}`;

const hourMs = 3_600_000;
const counter = /attempt|tries|retry|version|revision|fenc|epoch|generation|deliveries|error/i;
const attemptsTable = /attempts$|rate_?limit|throttl/i;
export const wildcardValue = '*';

/**
 * Compares the results of trials. It ignores values that differ even without faults: ids, times and random
 * values.
 */
export class TrialComparator {
  /**
   * The columns whose new values are generated, and so not compared. Values from before the trial still
   * identify rows.
   */
  readonly #generated = new Set<string>();
  /** The columns whose values are all random, and so never compared. */
  readonly #random = new Set<string>();
  readonly #ignored: string[];
  #instances: readonly string[] = [];

  constructor(ignored: readonly string[]) {
    this.#ignored = [...ignored];
  }

  prepare(known: Readonly<Record<'idColumns' | 'instances' | 'ignored', readonly string[]>>): void {
    for (const column of known.idColumns) this.#generated.add(column);
    this.#instances = known.instances;
    this.#ignored.push(...known.ignored);
  }

  rows(observation: TrialObservation, leniency: TrialComparisonOptions = {}): ObservedSideEffect[] {
    const changes = (sign: ObservedSideEffect['sign'], tables: RowsByTable): ObservedSideEffect[] =>
      Object.entries(tables)
        .filter(([table]) => !this.#isIgnored(table, table.replace(/^[^.]*\./, '')))
        .filter(([table]) => !(leniency.ignoresCounters && attemptsTable.test(table)))
        .flatMap(([table, rows]) =>
          rows.map((row) => ({ sign, table, cells: this.#cells(table, row, observation, leniency) })),
        );
    const added = changes('+', observation.added);
    const removed = changes('-', observation.removed);

    const keyOf = ({ table, cells }: ObservedSideEffect): string => `${table} ${cells}`;
    return [...multisetDifference(removed, added, keyOf), ...multisetDifference(added, removed, keyOf)];
  }

  requests(observation: TrialObservation): ObservedSideEffect[] {
    return observation.outside
      .filter(({ host }) => !this.#isIgnored(host, `https://${host}`, `http://${host}`))
      .map(({ host, request, body }) => ({
        sign: '>',
        table: host,
        cells: this.#cells(host, { request, body }, observation, { ignoresCounters: true }),
      }));
  }

  changes(observation: TrialObservation, leniency?: TrialComparisonOptions): ObservedSideEffect[] {
    return [...this.rows(observation, leniency), ...this.requests(observation)];
  }

  isSame(one: TrialObservation, other: TrialObservation, leniency?: TrialComparisonOptions): boolean {
    return symmetricDifferenceOf(this.changes(one, leniency), this.changes(other, leniency)).length === 0;
  }

  /** Formats the response with this index for comparison. The order of lists is ignored. */
  response({ operation }: SimulatedCall, observation: TrialObservation, index = 0): string {
    const reply = observation.replies.at(index) ?? { status: 0 };
    const cells = isSuccessReply(reply) ? this.#cells(operation.name, reply.body, observation, {}) : [];
    return [replyOutcomeOf(reply), ...cells.sort()].join(' ');
  }

  /**
   * Learns from two runs of the same calls which columns vary between runs. `isEligible` restricts that to
   * some values. Returns false if the runs differ in more than their values.
   */
  learn(
    calls: readonly SimulatedCall[],
    one: TrialObservation,
    other: TrialObservation,
    isEligible = (_: string) => true,
  ): boolean {
    if (summarizeTrialObservation(one) !== summarizeTrialObservation(other)) return false;

    for (const arbitrary of [this.#generated, this.#random]) {
      const others = this.#columns(calls, other);
      for (const [column, values] of this.#columns(calls, one)) {
        const differing = multisetDifference(values, others.get(column) ?? []);
        if (differing.some(isEligible)) arbitrary.add(column);
      }
    }
    return true;
  }

  #columns(calls: readonly SimulatedCall[], observation: TrialObservation): Map<string, string[]> {
    const bodyOf = (reply?: CallReply): unknown =>
      reply && isSuccessReply(reply) ? reply.body : undefined;
    const leaves = [
      ...jsonLeavesOf(observation.added),
      ...observation.outside.flatMap(({ host, request, body }) => jsonLeavesOf({ request, body }, [host])),
      ...calls.flatMap(({ operation }, index) =>
        jsonLeavesOf(bodyOf(observation.replies[index]), [operation.name]),
      ),
    ];
    const columns = Map.groupBy(leaves, (leaf) => fieldNamesInJsonPath(leaf).join('.'));
    return new Map(
      [...columns].map(([column, all]) => [column, all.map((leaf) => this.#mask(leaf, observation))]),
    );
  }

  #cells(
    table: string,
    row: unknown,
    observation: TrialObservation,
    { ignoresCounters }: TrialComparisonOptions,
  ): string[] {
    return jsonLeavesOf(row, [table]).flatMap((leaf) => {
      const [, ...fields] = fieldNamesInJsonPath(leaf);
      const column = `${table}.${fields[0]}`;
      if (this.#isIgnored(column, column.replace(/^[^.]*\./, ''))) return [];
      const isMasked = ignoresCounters && counter.test(fields.at(-1) ?? '');
      const value = isMasked ? wildcardValue : this.#mask(leaf, observation);
      return fields.length === 0 ? value : `${fields.join('.')}=${value}`;
    });
  }

  #mask(leaf: JsonLeaf, { oldValues, epochMs, hasSkippedTime }: TrialObservation): string {
    const { value } = leaf;
    const column = fieldNamesInJsonPath(leaf).join('.');
    if (this.#random.has(column)) return wildcardValue;

    const isNew = value !== null && !oldValues.has(columnValueLookupKey(column, value));
    if (isNew && this.#generated.has(column)) return wildcardValue;
    const timeMs = parseTimestamp(value);
    if (timeMs !== undefined) return hasSkippedTime ? '<now>' : describeTime(timeMs - epochMs);
    if (typeof value === 'string' && this.#instances.some((name) => value.includes(name)))
      return wildcardValue;
    // A floating-point sum can vary with the order of its terms.
    const isFraction = typeof value === 'number' && !Number.isInteger(value);
    return stringifyLeniently(isFraction ? Number(value.toPrecision(12)) : value);
  }

  #isIgnored(...names: string[]): boolean {
    return names.some((name) => this.#ignored.includes(name));
  }
}

/** The changes that only one of the two lists has. */
export const symmetricDifferenceOf = (
  one: readonly ObservedSideEffect[],
  other: readonly ObservedSideEffect[],
): ObservedSideEffect[] => [
  ...multisetDifference(one, other, formatSideEffectLine),
  ...multisetDifference(other, one, formatSideEffectLine),
];

/** Summarizes a trial as the outcomes of its calls and the number of rows by which each table grew. */
export function summarizeTrialObservation({ replies, added, removed, outside }: TrialObservation): string {
  const growth = Object.keys({ ...added, ...removed })
    .map((table) => [table, (added[table]?.length ?? 0) - (removed[table]?.length ?? 0)])
    .filter(([, count]) => count !== 0);
  return `${replies.map(replyOutcomeOf)} ${growth.sort()} ${outside.length}`;
}

/**
 * Parses a timestamp. A number is read as Unix time in seconds or milliseconds, provided that it is within
 * some years of the simulated time.
 */
export function parseTimestamp(value: unknown): number | undefined {
  if (typeof value === 'string') {
    const [, day, time] =
      /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d(?:\.\d+)?)(?:Z|[+-][\d:]+)?$/.exec(value) ?? [];
    return day === undefined ? undefined : Date.parse(`${day}T${time}Z`) || undefined;
  }
  if (typeof value !== 'number') return undefined;
  return [value, 1_000 * value].find((ms) => Math.abs(ms - virtualEpochMs) < 10 * 365 * 24 * hourMs);
}

/**
 * Describes a time only to the day, which is enough to tell a subscription extended once from one extended
 * twice.
 */
function describeTime(aheadMs: number): string {
  // The offset keeps day boundaries away from round durations, so that the time a trial takes rarely moves a
  // timestamp into another day.
  const days = Math.floor((aheadMs + 10.3 * hourMs) / (24 * hourMs));
  return days <= 0 ? '<now>' : `<in ${days} d>`;
}
