import { type Core, unreachable } from '../../../foundation/std/index.ts';
import type { Instance } from '../../calls/index.ts';
import type { Registered } from '../instance.ts';
import { limits } from '../limits.ts';
import type { Change, Position } from '../watch-frame.ts';
import { initialWatchFrames, registryChangesSince, watchFrameForChange } from './beginning.ts';
import { RegistryChangeHistory } from './history.ts';
import type {
  RegistryMirrorEffect,
  RegistryMirrorEvent,
  RegistryStoreStatus,
  StoredRegistryChange,
} from './mirror-events.ts';

type WatchEvent = Extract<RegistryMirrorEvent, { type: 'watch' }>;
type LoadedEvent = Extract<RegistryMirrorEvent, { type: 'loaded' }>;

/**
 * One registry's copy of the list that several registries share in a store. It follows the store's change
 * history and serves this registry's watchers, so that they put no load on the store.
 *
 * Invariants: the list equals the store's at the mirror's position; changes apply in revision order, and a
 * gap reloads the whole list; `alive` and `settled` are sent only after the store has confirmed them; a
 * watcher's position that is ahead of the mirror is checked with the store before it is called unknown.
 */
export class RegistryMirrorCore implements Core<RegistryMirrorEvent, RegistryMirrorEffect> {
  readonly #historyMax: number;
  /** Undefined until the list was loaded for the first time. */
  #position: Position | undefined;
  #warming = true;
  #services = new Map<string, Map<string, Instance>>();
  #history: RegistryChangeHistory;
  #loading = false;
  #loadRequestedMs = Number.NEGATIVE_INFINITY;
  /**
   * A status reported by the shared store that the local copy has not caught up with yet, and since when it
   * has been behind.
   */
  #ahead: { readonly word: RegistryStoreStatus; readonly sinceMs: number } | undefined;
  #aliveMs: number;
  /** Since when the store has not responded. */
  #failing: { readonly sinceMs: number; why: string } | undefined;
  /** Watchers whose streams have begun. */
  readonly #watchers = new Map<number, string | undefined>();
  /** Watchers that resume from a position which the mirror may not have reached yet. */
  readonly #arriving = new Map<number, WatchEvent>();
  readonly #waiters = new Map<number, RegistryStoreStatus>();
  #effects: RegistryMirrorEffect[] = [];

  constructor(options: { readonly nowMs: number; readonly historyMax?: number | undefined }) {
    this.#historyMax = options.historyMax ?? limits.historyMax;
    this.#history = new RegistryChangeHistory(this.#historyMax);
    this.#aliveMs = options.nowMs;
    this.#failing = { sinceMs: Number.NEGATIVE_INFINITY, why: 'The registry has not reached Redis yet.' };
  }

  get position(): Position | undefined {
    return this.#position;
  }

  get warming(): boolean {
    return this.#warming;
  }

  list(service?: string): readonly Registered[] {
    const names = service === undefined ? [...this.#services.keys()] : [service];
    return names.flatMap((name) =>
      [...(this.#services.get(name)?.values() ?? [])].map((instance) => ({ service: name, instance })),
    );
  }

  step(event: RegistryMirrorEvent): readonly RegistryMirrorEffect[] {
    this.#effects = [];
    switch (event.type) {
      case 'word':
        this.#onStatus(event.word, event.nowMs);
        break;
      case 'loaded':
        this.#loaded(event);
        break;
      case 'changes':
        for (const stored of event.changes) this.#append(stored);
        this.#catchUp(event.nowMs);
        break;
      case 'failed':
        this.#failed(event.nowMs, event.why);
        break;
      case 'watch':
        this.#watch(event);
        break;
      case 'unwatch':
        this.#watchers.delete(event.watcher);
        this.#arriving.delete(event.watcher);
        break;
      case 'await':
        this.#waiters.set(event.request, event.word);
        this.#notifyWaiters();
        break;
      case 'give-up':
        this.#waiters.delete(event.request);
        break;
      default:
        unreachable(event);
    }
    return this.#effects;
  }

  #onStatus(word: RegistryStoreStatus, nowMs: number): void {
    const wasAway = this.#isStoreDown(nowMs);
    this.#failing = undefined;
    const isBehind = this.#ahead !== undefined && nowMs - this.#ahead.sinceMs > limits.storeBehindMs;
    if (this.#position?.epoch !== word.position.epoch || isBehind || wasAway) this.#load();
    // Keep the oldest unreached status as the catch-up target. Under continuous changes the mirror would
    // never reach the latest one.
    this.#ahead ??= { word, sinceMs: nowMs };
    this.#catchUp(nowMs);
  }

  #load(): void {
    if (this.#loading) return;
    this.#loading = true;
    this.#effects.push({ type: 'load' });
  }

  #loaded({ word, instances, changes, nowMs }: LoadedEvent): void {
    this.#loading = false;
    this.#failing = undefined;
    const { position, warming } = word;
    this.#loadRequestedMs = word.askedMs;
    const missed = this.#missedIn(position, changes);
    if (missed === undefined) {
      this.#replace(position, instances, changes);
      this.#warming = warming;
      this.#effects.push(...this.#snapshots());
    } else {
      for (const change of missed) this.#append({ epoch: position.epoch, change });
    }
    this.#ahead = { word, sinceMs: nowMs };
    this.#catchUp(nowMs);
  }

  /** The changes from the mirror's position to `to`, or undefined if some are no longer kept. */
  #missedIn(to: Position, changes: readonly Change[]): readonly Change[] | undefined {
    if (this.#position?.epoch !== to.epoch) return undefined;
    const { revision } = this.#position;
    if (to.revision <= revision) return [];
    const missed = changes.filter((change) => change.revision > revision);
    return missed[0]?.revision === revision + 1 ? missed : undefined;
  }

  #replace(to: Position, instances: readonly Registered[], changes: readonly Change[]): void {
    this.#services = new Map();
    for (const { service, instance } of instances) this.#show(service, instance);
    this.#history = new RegistryChangeHistory(this.#historyMax);
    for (const change of changes) this.#history.append(change);
    this.#position = to;
  }

  #snapshots(): RegistryMirrorEffect[] {
    const known = this.#known();
    if (known === undefined) return [];
    const { position, warming } = known;
    return [...this.#watchers].map(([watcher, service]) => {
      const frame = { type: 'snapshot', position, warming, instances: this.list(service) } as const;
      return { type: 'send', watcher, frame };
    });
  }

  #append({ epoch, change }: StoredRegistryChange): void {
    if (this.#position === undefined) return;
    const { revision } = this.#position;
    if (epoch === this.#position.epoch && change.revision <= revision) return;
    if (epoch !== this.#position.epoch || change.revision !== revision + 1) {
      this.#load();
      return;
    }
    if (change.kind === 'put') this.#show(change.service, change.instance);
    else this.#hide(change.service, change.id);
    this.#history.append(change);
    this.#position = { epoch, revision: change.revision };
    this.#effects.push({ type: 'broadcast', frame: watchFrameForChange(epoch, change) });
  }

  #show(service: string, instance: Instance): void {
    const listed = this.#services.get(service) ?? new Map<string, Instance>();
    this.#services.set(service, listed);
    listed.set(instance.id, instance);
  }

  #hide(service: string, id: string): void {
    const listed = this.#services.get(service);
    listed?.delete(id);
    if (listed?.size === 0) this.#services.delete(service);
  }

  /** Reports the status that the store confirmed, once the mirror has reached its position. */
  #catchUp(nowMs: number): void {
    this.#notifyWaiters();
    if (this.#ahead === undefined || this.#position === undefined) return;
    const { word } = this.#ahead;
    if (!this.#hasReached(word)) return;
    this.#ahead = undefined;
    const position = this.#position;
    if (this.#warming && !word.warming && word.position.epoch === position.epoch) {
      this.#warming = false;
      this.#effects.push({ type: 'broadcast', frame: { type: 'settled', position } });
    }
    for (const event of [...this.#arriving.values()]) {
      if (event.nowMs <= word.askedMs) this.#begin(event);
    }
    if (nowMs - this.#aliveMs < limits.keepAliveMs) return;
    this.#aliveMs = nowMs;
    this.#effects.push({ type: 'broadcast', frame: { type: 'alive', position } });
  }

  /** Whether the local copy of the instance list has caught up with this status of the shared store. */
  #hasReached({ position, askedMs }: RegistryStoreStatus): boolean {
    if (this.#position?.epoch !== position.epoch) return this.#loadRequestedMs >= askedMs;
    return this.#position.revision >= position.revision;
  }

  #notifyWaiters(): void {
    for (const [request, word] of this.#waiters) {
      if (!this.#hasReached(word)) continue;
      this.#waiters.delete(request);
      this.#effects.push({ type: 'reached', request });
    }
  }

  #watch(event: WatchEvent): void {
    if (this.#position === undefined || this.#isStoreDown(event.nowMs)) {
      const why = this.#failing?.why ?? 'The registry is still reading its list from Redis.';
      this.#effects.push({ type: 'end', watcher: event.watcher, why });
      return;
    }
    if (event.from === undefined || this.#knows(event.from)) this.#begin(event);
    else this.#arriving.set(event.watcher, event);
  }

  #knows(from: Position): boolean {
    const known = this.#known();
    return known !== undefined && registryChangesSince(known, undefined, from) !== undefined;
  }

  #known() {
    const position = this.#position;
    return position === undefined
      ? undefined
      : { position, warming: this.#warming, history: this.#history };
  }

  #begin({ watcher, service, from }: WatchEvent): void {
    const known = this.#known();
    if (known === undefined) return;
    this.#arriving.delete(watcher);
    this.#watchers.set(watcher, service);
    for (const frame of initialWatchFrames(known, this.list(service), service, from)) {
      this.#effects.push({ type: 'send', watcher, frame });
    }
  }

  #failed(nowMs: number, why: string): void {
    this.#loading = false;
    this.#ahead = undefined;
    this.#failing ??= { sinceMs: nowMs, why };
    this.#failing.why = why;
    if (!this.#isStoreDown(nowMs)) return;
    for (const watcher of [...this.#watchers.keys(), ...this.#arriving.keys()]) {
      this.#effects.push({ type: 'end', watcher, why });
    }
    this.#watchers.clear();
    this.#arriving.clear();
  }

  #isStoreDown(nowMs: number): boolean {
    return this.#failing !== undefined && nowMs - this.#failing.sinceMs >= limits.storeAwayMs;
  }
}
