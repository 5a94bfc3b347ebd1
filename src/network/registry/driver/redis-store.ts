import type { Host, Timer } from '../../../foundation/host/index.ts';
import { drive, ignore, type Observe, unreachable } from '../../../foundation/std/index.ts';
import { type RedisConnection, RedisFailure } from '../../redis/index.ts';
import { RegistryMirrorCore } from '../core/mirror.ts';
import type {
  RegistryMirrorEffect,
  RegistryMirrorEvent,
  RegistryStoreStatus,
} from '../core/mirror-events.ts';
import { limits } from '../limits.ts';
import type {
  ListOutcome,
  PutOutcome,
  PutRequest,
  RegistryStore,
  RemoveOutcome,
  RemoveRequest,
  StoreEvent,
  StoreOptions,
  Unavailable,
  WatchRequest,
} from '../store.ts';
import type { WatchFrame } from '../watch-frame.ts';
import type { RedisAddress } from './redis/address.ts';
import { redisFailure } from './redis/failures.ts';
import { RedisChangeFeed } from './redis/feed.ts';
import { type LeaseScriptReply, RedisLeaseScriptRunner } from './redis/leases.ts';
import { ReconnectingRedisClient } from './redis/link.ts';
import { redisClockLua } from './redis/prologue.lua.ts';
import { type RedisScript, runRedisScript, type ScriptOutcome } from './redis/script.ts';
import { RegistryWatcherSet } from './watchers.ts';

/** @internal */
export interface RedisStoreOptions extends StoreOptions {
  readonly address: RedisAddress;
  /**
   * How long expiry is suspended when most leases expire together. It defaults to `limits.massExpiryHoldMs`,
   * and the next field to `limits.massExpiryRecoverMs`. All registries must use the same values.
   */
  readonly massExpiryHoldMs?: number | undefined;
  readonly massExpiryRecoverMs?: number | undefined;
}

/**
 * Keeps leases in Redis, shared by any number of registries: they list the same instances, and a watcher can
 * resume from its position at any of them. Each decision is one script in Redis. This registry's watchers are
 * served from a local mirror of the list that follows the changes. @internal
 */
export class RedisStore implements RegistryStore {
  readonly #host: Host;
  readonly #observe: Observe<StoreEvent>;
  readonly #address: RedisAddress;
  readonly #leases: RedisLeaseScriptRunner;
  readonly #mirror: RegistryMirrorCore;
  readonly #step: (event: RegistryMirrorEvent) => void;
  readonly #watchers: RegistryWatcherSet;
  readonly #awaiting = new Map<number, (reached: boolean) => void>();
  readonly #link: ReconnectingRedisClient;
  readonly #feed: RedisChangeFeed;
  readonly #onBegun: (() => void)[] = [];
  #run = '';
  #lastNumber = 0;
  #timer: Timer | undefined;
  /** Undefined until the first query has succeeded or failed. */
  #reached: boolean | undefined;
  #isClosed = false;

  constructor({ host, address, observe, warmingMs, historyMax, ...more }: RedisStoreOptions) {
    this.#host = host;
    this.#address = address;
    this.#observe = observe ?? ignore;
    this.#watchers = new RegistryWatcherSet(this.#observe);
    const settings = {
      warmingMs: warmingMs ?? limits.warmingMs,
      historyMax: historyMax ?? limits.historyMax,
      massExpiryHoldMs: more.massExpiryHoldMs ?? limits.massExpiryHoldMs,
      massExpiryRecoverMs: more.massExpiryRecoverMs ?? limits.massExpiryRecoverMs,
      clock: redisClockLua,
    };
    const nowMs = () => host.clock.nowMs();
    const newEpoch = () => Buffer.from(host.random.bytes(6)).toString('hex');
    const leases = new RedisLeaseScriptRunner({ prefix: address.prefix, settings, newEpoch, nowMs });
    this.#leases = leases;
    this.#mirror = new RegistryMirrorCore({ nowMs: nowMs(), historyMax });
    this.#step = drive(this.#mirror, (effect) => this.#perform(effect));
    this.#link = new ReconnectingRedisClient({
      host,
      address,
      prepare: async (connection) => {
        this.#run = await RedisLeaseScriptRunner.runOf(connection);
      },
      onUp: () => {
        if (this.#reached === false) this.#feed.reconnect();
      },
      onDown: ({ message }) => this.#failed(message),
    });
    this.#feed = new RedisChangeFeed({
      host,
      address,
      leases,
      revision: () => this.#mirror.position?.revision,
      onChanges: (changes) => this.#step({ type: 'changes', nowMs: nowMs(), changes }),
    });
    this.#tickLater(0);
  }

  /** Resolves when the list was read for the first time, or after `limits.storeConnectMs` without it. */
  begun(): Promise<void> {
    if (this.#mirror.position !== undefined) return Promise.resolve();
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = this.#host.clock.setTimer(limits.storeConnectMs, resolve);
    this.#onBegun.push(() => {
      timer.cancel();
      resolve();
    });
    return promise;
  }

  put(request: PutRequest, done: (outcome: PutOutcome) => void): void {
    const query = (connection: RedisConnection) => this.#leases.put(connection, this.#run, request);
    this.#query(query, done, ({ word, outcome: { decision, changed } }, untilMs) => {
      if (changed) this.#whenReached(word, untilMs, () => done(decision));
      else done(decision);
    });
  }

  remove(request: RemoveRequest, done: (outcome: RemoveOutcome) => void): void {
    const query = (connection: RedisConnection) => this.#leases.remove(connection, this.#run, request);
    this.#query(query, done, ({ word, outcome: removed }, untilMs) => {
      const outcome = { result: 'done', removed, revision: word.position.revision } as const;
      if (removed) this.#whenReached(word, untilMs, () => done(outcome));
      else done(outcome);
    });
  }

  list(service: string | undefined, done: (outcome: ListOutcome) => void): void {
    const query = (connection: RedisConnection) => this.#leases.status(connection, this.#run);
    this.#query(query, done, ({ word, held }, untilMs) =>
      this.#whenReached(word, untilMs, (isReached) => {
        const { position, warming } = this.#mirror;
        if (!isReached || position === undefined) {
          const why = 'The registry is still reading what changed in Redis: try again in a moment.';
          done({ result: 'unavailable', why });
          return;
        }
        const isSame = position.epoch === word.position.epoch;
        const instances = this.#mirror.list(service);
        done({ result: 'listing', position, warming: isSame ? word.warming : warming, held, instances });
      }),
    );
  }

  watch(
    { service, from }: WatchRequest,
    send: (frame: WatchFrame) => void,
    end: (why: string) => void,
  ): () => void {
    const watcher = ++this.#lastNumber;
    this.#watchers.add(watcher, { service, send, end });
    this.#step({ type: 'watch', watcher, nowMs: this.#host.clock.nowMs(), service, from });
    return () => {
      this.#watchers.remove(watcher);
      this.#step({ type: 'unwatch', watcher });
    };
  }

  /**
   * Runs a script on this store's connection, for other state that its registries share. `key` is the suffix
   * of the one key that the script uses. Settles within twice `limits.storeCommandMs`.
   */
  async run(script: RedisScript, key: string, args: readonly string[]): Promise<ScriptOutcome> {
    const { state } = this.#link;
    if (state instanceof RedisFailure) {
      return { result: 'failed', why: state.message, noRoom: false, mayHaveRun: false };
    }
    try {
      const keys = [this.#address.prefix + key];
      return { result: 'answered', answer: await runRedisScript(state, script, keys, args) };
    } catch (error) {
      const { message, isFull, isNotPrimary } = redisFailure(error, this.#address.shown);
      return { result: 'failed', why: message, noRoom: isFull, mayHaveRun: !state.isOpen && !isNotPrimary };
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#link.close();
    this.#feed.close();
    this.#watchers.clear();
    for (const notify of this.#onBegun.splice(0)) notify();
    for (const notify of [...this.#awaiting.values()]) notify(false);
  }

  /**
   * `done` is called on failure. Otherwise `then` gets the reply, and the deadline for responding to the
   * caller.
   */
  #query<Outcome>(
    query: (connection: RedisConnection) => Promise<LeaseScriptReply<Outcome>>,
    done: (outcome: Unavailable) => void,
    then: (reply: LeaseScriptReply<Outcome>, untilMs: number) => void,
  ): void {
    const { state } = this.#link;
    if (state instanceof RedisFailure) {
      done({ result: 'unavailable', why: state.message });
      return;
    }
    const untilMs = this.#host.clock.nowMs() + limits.storeCommandMs;
    query(state).then(
      (reply) => {
        for (const report of reply.reports) this.#observe(report);
        then(reply, untilMs);
      },
      (error) => done({ result: 'unavailable', why: this.#whyOf(error) }),
    );
  }

  #whyOf(error: unknown): string {
    return redisFailure(error, this.#address.shown).message;
  }

  /**
   * Calls `notify` with true once the local copy of the instance list has caught up with this status of
   * Redis, or with false on timeout.
   */
  #whenReached(word: RegistryStoreStatus, untilMs: number, notify: (reached: boolean) => void): void {
    if (this.#isClosed) {
      notify(false);
      return;
    }
    const { clock } = this.#host;
    const request = ++this.#lastNumber;
    const finish = (reached: boolean): void => {
      timer.cancel();
      this.#awaiting.delete(request);
      notify(reached);
    };
    const timer = clock.setTimer(Math.max(0, untilMs - clock.nowMs()), () => {
      this.#step({ type: 'give-up', request });
      finish(false);
    });
    this.#awaiting.set(request, finish);
    this.#step({ type: 'await', request, word });
  }

  #tickLater(delayMs: number): void {
    if (this.#isClosed) return;
    this.#timer = this.#host.clock.setTimer(delayMs, () => {
      const { state } = this.#link;
      if (state instanceof RedisFailure) {
        if (this.#reached !== undefined) this.#failed(state.message);
        this.#tickLater(limits.tickMs);
        return;
      }
      this.#leases
        .tick(state, this.#run)
        .then(
          (reply) => this.#onTick(reply),
          (error) => this.#failed(this.#whyOf(error)),
        )
        .finally(() => this.#tickLater(limits.tickMs));
    });
  }

  #onTick({ word, reports }: LeaseScriptReply<undefined>): void {
    if (this.#isClosed) return;
    if (this.#reached !== true) this.#observe({ type: 'store-reached' });
    this.#reached = true;
    for (const report of reports) this.#observe(report);
    this.#step({ type: 'word', nowMs: this.#host.clock.nowMs(), word });
  }

  #failed(why: string): void {
    if (this.#isClosed) return;
    if (this.#reached !== false) this.#observe({ type: 'store-lost', why });
    this.#reached = false;
    this.#step({ type: 'failed', nowMs: this.#host.clock.nowMs(), why });
  }

  #load(): void {
    const { state } = this.#link;
    const fail = (why: string) => this.#step({ type: 'failed', nowMs: this.#host.clock.nowMs(), why });
    if (state instanceof RedisFailure) {
      fail(state.message);
      return;
    }
    this.#leases.load(state, this.#run).then(
      ({ word, outcome, reports }) => {
        for (const report of reports) this.#observe(report);
        this.#step({ type: 'loaded', nowMs: this.#host.clock.nowMs(), word, ...outcome });
        for (const notify of this.#onBegun.splice(0)) notify();
      },
      (error) => fail(this.#whyOf(error)),
    );
  }

  #perform(effect: RegistryMirrorEffect): void {
    switch (effect.type) {
      case 'load':
        this.#load();
        return;
      case 'send':
        this.#watchers.send(effect.watcher, effect.frame);
        return;
      case 'broadcast':
        this.#watchers.broadcast(effect.frame);
        return;
      case 'end':
        this.#watchers.end(effect.watcher, effect.why);
        return;
      case 'reached':
        this.#awaiting.get(effect.request)?.(true);
        return;
      default:
        unreachable(effect);
    }
  }
}
