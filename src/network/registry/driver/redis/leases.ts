import { z } from 'zod';
import type { Instance } from '../../../calls/index.ts';
import type { RedisConnection } from '../../../redis/index.ts';
import type { Held, LeasesReport, PutDecision } from '../../core/leases-events.ts';
import type { RegistryStoreStatus, StoredRegistryChange } from '../../core/mirror-events.ts';
import { instanceSnapshotSizeBytes, type Registered } from '../../instance.ts';
import { limits } from '../../limits.ts';
import type { PutRequest, RemoveRequest, StoreEvent } from '../../store.ts';
import type { Change } from '../../watch-frame.ts';
import { type LeaseScriptSettings, redisKeyNames } from './prologue.lua.ts';
import { type RedisScript, redisScript, runRedisScript } from './script.ts';
import { type LeaseScriptName, leaseScriptsFor } from './scripts.lua.ts';

type Report = Extract<StoreEvent, { type: 'began' }> | LeasesReport;

/** A script's reply: the store's status, and the outcome of the request. */
export interface LeaseScriptReply<Outcome> {
  readonly word: RegistryStoreStatus;
  readonly held: Held | undefined;
  /**
   * The events that occurred in the store since the last script call. Whichever registry calls next receives
   * them.
   */
  readonly reports: readonly Report[];
  readonly outcome: Outcome;
}

export interface LeasePutResult {
  readonly decision: PutDecision;
  readonly changed: boolean;
}

export interface LoadedInstanceList {
  readonly instances: readonly Registered[];
  readonly changes: readonly Change[];
}

export interface RedisLeaseScriptRunnerOptions {
  readonly prefix: string;
  readonly settings: LeaseScriptSettings;
  /** Returns the name of the store's next epoch, in case this call begins one. */
  readonly newEpoch: () => string;
  readonly nowMs: () => number;
}

const head = z.tuple(
  [z.string(), z.int(), z.int(), z.int(), z.int(), z.int(), z.int(), z.int()],
  z.unknown(),
);
const text = z.string();

/** Runs the store's scripts. Every method rejects with a RedisFailure, unless there is a bug. */
export class RedisLeaseScriptRunner {
  readonly #options: RedisLeaseScriptRunnerOptions;
  readonly #keys: readonly string[];
  readonly #scripts: Readonly<Record<LeaseScriptName, RedisScript>>;

  constructor(options: RedisLeaseScriptRunnerOptions) {
    this.#options = options;
    this.#keys = redisKeyNames.map((name) => options.prefix + name);
    const sources = Object.entries(leaseScriptsFor(options.settings)).map(([name, source]) => [
      name,
      redisScript(source),
    ]);
    this.#scripts = Object.fromEntries(sources);
  }

  /** Returns the run id of the Redis process, which changes on a restart. */
  static async runOf(connection: RedisConnection): Promise<string> {
    const info = text.parse(await connection.call(['INFO', 'server']));
    return /^run_id:(\w+)/m.exec(info)?.[1] ?? '';
  }

  async put(
    connection: RedisConnection,
    run: string,
    request: PutRequest,
  ): Promise<LeaseScriptReply<LeasePutResult>> {
    const { service, leaseMs, sequence } = request;
    const instance = canonical(request.instance);
    const { id, incarnation } = instance;
    const bytes = instanceSnapshotSizeBytes(service, request.instance);
    const numbers = [leaseMs, sequence ?? '', bytes].map(String);
    const parts = [service, id, incarnation, ...numbers, JSON.stringify(instance)];
    const reply = await this.#run(connection, run, 'put', parts);
    return { ...reply, outcome: { decision: decision(reply, leaseMs), changed: reply.outcome[1] === 1 } };
  }

  async remove(
    connection: RedisConnection,
    run: string,
    { service, id, incarnation }: RemoveRequest,
  ): Promise<LeaseScriptReply<boolean>> {
    const reply = await this.#run(connection, run, 'remove', [service, id, incarnation]);
    return { ...reply, outcome: reply.outcome[0] === 1 };
  }

  async tick(connection: RedisConnection, run: string): Promise<LeaseScriptReply<undefined>> {
    const reply = await this.#run(connection, run, 'tick', []);
    const [holdChange, silent, total] = z
      .tuple([z.enum(['', 'held', 'released']), z.int(), z.int()])
      .parse(reply.outcome);
    const reports: Report[] = [...reply.reports];
    const holdMs = this.#options.settings.massExpiryHoldMs;
    if (holdChange === 'held') reports.push({ type: 'expiry-held', silent, total, holdMs });
    if (holdChange === 'released') reports.push({ type: 'expiry-released', silent, total });
    return { ...reply, reports, outcome: undefined };
  }

  async status(connection: RedisConnection, run: string): Promise<LeaseScriptReply<undefined>> {
    return { ...(await this.#run(connection, run, 'status', [])), outcome: undefined };
  }

  async load(connection: RedisConnection, run: string): Promise<LeaseScriptReply<LoadedInstanceList>> {
    const reply = await this.#run(connection, run, 'load', []);
    const [records, entries] = z.tuple([z.array(z.string()), z.array(streamEntry)]).parse(reply.outcome);
    const instances: Registered[] = [];
    for (let at = 0; at < records.length; at += 2) {
      const [field = '', record = ''] = records.slice(at, at + 2);
      // The record has three lines: the incarnation, the size in bytes, and the instance as JSON.
      const json = record.slice(record.indexOf('\n', record.indexOf('\n') + 1) + 1);
      instances.push({ service: field.slice(0, field.indexOf('/')), instance: JSON.parse(json) });
    }
    const changes = entries.map((entry) => readEntry(entry).change).reverse();
    return { ...reply, outcome: { instances, changes } };
  }

  /** Waits in Redis for changes after `revision`, for `limits.storeFollowMs`. */
  async follow(connection: RedisConnection, revision: number): Promise<readonly StoredRegistryChange[]> {
    const key = `${this.#options.prefix}changes`;
    const bounds = ['COUNT', String(limits.storeFollowMax), 'BLOCK', String(limits.storeFollowMs)];
    const parts = ['XREAD', ...bounds, 'STREAMS', key, `${revision}-0`];
    const reply = await connection.call(parts, limits.storeFollowMs + limits.storeCommandMs);
    return (streamsReply.parse(reply)?.[0]?.[1] ?? []).map(readEntry);
  }

  async #run(
    connection: RedisConnection,
    run: string,
    name: LeaseScriptName,
    args: readonly string[],
  ): Promise<LeaseScriptReply<readonly unknown[]>> {
    const { newEpoch, nowMs } = this.#options;
    const requestedMs = nowMs();
    const response = await runRedisScript(connection, this.#scripts[name], this.#keys, [
      run,
      newEpoch(),
      ...args,
    ]);
    return replyOf(head.parse(response), requestedMs);
  }
}

function replyOf(response: z.infer<typeof head>, askedMs: number): LeaseScriptReply<readonly unknown[]> {
  const [epoch, revision, warming, stalledMs, began, silent, total, remainingMs, ...outcome] = response;
  const reports: Report[] = [];
  if (began === 1) reports.push({ type: 'began', epoch });
  if (stalledMs > 0) reports.push({ type: 'stalled', gapMs: stalledMs });
  return {
    word: { askedMs, position: { epoch, revision }, warming: warming === 1 },
    held: remainingMs < 0 ? undefined : { silent, total, remainingMs },
    reports,
    outcome,
  };
}

function decision({ word, outcome }: LeaseScriptReply<readonly unknown[]>, leaseMs: number): PutDecision {
  const result = z.enum(['listed', 'fenced', 'full']).parse(outcome[0]);
  if (result === 'listed') return { result, revision: word.position.revision, leaseMs };
  const more = text.parse(outcome[1]);
  if (result === 'fenced') return { result, by: more === '' ? undefined : JSON.parse(more) };
  return { result, bound: z.enum(['instancesMax', 'instanceBytesMax', 'listBytesMax']).parse(more) };
}

/** Normalises the fields and their order, so that equal instances serialise to equal JSON. */
function canonical(instance: Instance): Instance {
  const { id, incarnation, host, port, state, weight, zone } = instance;
  const entries = Object.entries(instance.metadata ?? {}).sort(([left], [right]) =>
    left < right ? -1 : 1,
  );
  const metadata = entries.length === 0 ? undefined : Object.fromEntries(entries);
  return { id, incarnation, host, port, state, weight, zone, metadata };
}

const streamEntry = z.tuple([z.string(), z.array(z.string())]);
const streamsReply = z.array(z.tuple([z.string(), z.array(streamEntry)])).nullable();

function readEntry([, fields]: z.infer<typeof streamEntry>): StoredRegistryChange {
  const [, epoch = '', , change = 'null'] = fields;
  return { epoch, change: JSON.parse(change) };
}
