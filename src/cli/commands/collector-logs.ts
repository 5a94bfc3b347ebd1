import { EventSourceParserStream } from 'eventsource-parser/stream';
import { describeError, keyHeader } from '../../foundation/std/index.ts';
import { type ErrorResponseJson, errorFromWire } from '../../operations/control/index.ts';
import { didYouMean } from '../../operations/topology/index.ts';
import { type CommandInvocation, commandError, UsageError } from '../invocation.ts';
import { limits } from '../limits.ts';
import type { LogLine } from './log-reader.ts';

interface Sender {
  readonly service: string;
  readonly instance: string;
}

interface LogRecord extends Sender {
  readonly timeMs: number;
  readonly level: string;
  readonly body: string;
  readonly fields?: Readonly<Record<string, unknown>>;
}

interface TailEvent {
  readonly records?: readonly LogRecord[];
  /** The number of records that the collector dropped. */
  readonly left?: number;
  /** Why the collector ends the stream. */
  readonly why?: string;
}

const from = '1d';
const pageLengthMax = 1_000;

/** `holdfast logs` in a deployment: the last day's records from its collector. */
export async function showCollectorLogs(
  collector: string,
  count: number,
  show: (lines: readonly LogLine[]) => void,
  { args, options, environment, out, err }: CommandInvocation,
): Promise<void> {
  const request = async (path: string, parameters: object, isEndless = false): Promise<Response> => {
    const url = new URL(`/v1/${path}?${new URLSearchParams({ ...parameters })}`, collector);
    const signal = isEndless ? null : AbortSignal.timeout(limits.collectorTimeoutMs);
    const response = await fetch(url, { headers: { [keyHeader]: environment.CLUSTER_KEY ?? '' }, signal });
    if (!response.ok) throw errorFromWire((await response.json()) as ErrorResponseJson);
    return response;
  };

  try {
    const { instances } = (await (await request('instances', { from })).json()) as { instances: Sender[] };
    const known = [...new Set(instances.flatMap(({ service, instance }) => [service, instance]))];
    const unknown = args.find((name) => !known.includes(name));
    if (unknown !== undefined)
      throw new UsageError(`The collector has no log of ${unknown}.${didYouMean(unknown, known)}`);

    const filter = filterOf(args, instances);
    // The live log stream is opened before the history is fetched, so that no record is missed between the
    // two.
    const tail = options.follow === true ? await request('logs/tail', filter, true) : undefined;

    const recent: LogRecord[] = [];
    for (let after: string | undefined; recent.length < count;) {
      const limit = Math.min(count - recent.length, pageLengthMax);
      const response = await request('logs', { ...filter, from, limit, ...(after && { after }) });
      const page = (await response.json()) as { records: LogRecord[]; next?: string | null };
      recent.push(...page.records);
      if (!page.next) break;
      after = page.next;
    }
    show(recent.toReversed().map(lineOf));

    if (!tail?.body) return;
    const shown = new Set(recent.map((record) => JSON.stringify(lineOf(record))));
    const events = tail.body
      .pipeThrough(new TextDecoderStream())
      .pipeThrough(new EventSourceParserStream());
    for await (const { data } of events) {
      const { records = [], left, why } = JSON.parse(data) as TailEvent;
      show(records.map(lineOf).filter((line) => !shown.delete(JSON.stringify(line))));
      if (left) err.line(`${left} more lines came too fast to be shown.`);
      if (why !== undefined) throw new Error(why);
      await out.flushed();
      if (!out.open) return;
    }
    throw new Error('It closed the connection.');
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw commandError(
      `The logs cannot be read from the collector at ${collector}: ${describeError(error)}`,
    );
  }
}

/**
 * Builds the collector's filter. It filters by service where possible, which also matches instances that
 * start later.
 */
function filterOf(names: readonly string[], senders: readonly Sender[]): object {
  if (names.length === 0) return {};
  if (names.every((name) => senders.some(({ service }) => service === name)))
    return { service: names.join() };
  const chosen = senders.filter(
    ({ service, instance }) => names.includes(service) || names.includes(instance),
  );
  return { instance: [...new Set(chosen.map(({ instance }) => instance))].join() };
}

function lineOf({ timeMs, level, service, instance, body, fields = {} }: LogRecord): LogLine {
  const stamp = new Date(timeMs).toISOString();
  const pairs = Object.entries(fields).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  const text = [stamp, level.toUpperCase(), body, ...pairs].filter(Boolean).join(' ');
  return { name: instance || service, stamp, text };
}
