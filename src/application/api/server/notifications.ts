import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import { HoldfastError, ignore } from '../../../foundation/std/index.ts';
import type { Calls, Discovery, Instance } from '../../../network/calls/index.ts';
import { CallContext } from '../../../network/calls/serving/index.ts';
import type { Endpoint, ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { markStreamToEndOnDrain } from './feeds.ts';

/**
 * Wakes handlers on all instances of a service. A notification has no data, so watchers reread their state.
 */
export interface Notifications {
  /** Wakes the watchers of a topic. Call it after the change has been committed. */
  notify(topic: string): void;
  /**
   * Yields at once, and again after each notification until `signal` is aborted. Notifications that arrive
   * while the loop's body runs count as one. It may also yield when there has been no notification.
   */
  watch(topic: string, signal: AbortSignal): AsyncGenerator<void, void>;
}

const path = '/_holdfast/notifications';

interface Peer {
  readonly calls: Calls;
  /** The topics to send after the request in flight. It is undefined while no request is in flight. */
  unsent: Set<string> | undefined;
}

/**
 * Sends notifications to each instance of the service. A notification is lost if its sender dies, does not
 * know the receiver yet, or cannot reach it. So watchers also wake when the instances change, and at an
 * interval.
 */
export class InstanceNotifier {
  readonly notifications: Notifications = {
    notify: (topic) => this.#notify(checked(topic)),
    watch: (topic, signal) => this.#watch(checked(topic), signal),
  };
  readonly endpoint: Endpoint = {
    method: 'POST',
    path,
    isInternal: true,
    handle: async ({ body }) => {
      for (const topic of [body].flat()) this.#wake(String(topic));
      return { status: 204 };
    },
  };
  readonly #context: ServiceContext;
  readonly #watchers = new Map<string, Set<() => void>>();
  readonly #peers = new Map<string, Peer>();
  /** Topics that were notified before the instances were known. */
  #early: Set<string> | undefined = new Set();
  #unwatch: (() => void) | undefined;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Holds back the notifications of a handler until `release`, when its transaction has ended. */
  held(): { readonly notifications: Notifications; release(): void } {
    const topics = new Set<string>();
    let notify = (topic: string): void => void topics.add(topic);

    return {
      notifications: { watch: this.notifications.watch, notify: (topic) => notify(checked(topic)) },
      release: () => {
        notify = (topic) => this.#notify(topic);
        for (const topic of topics) notify(topic);
      },
    };
  }

  async close(): Promise<void> {
    this.#unwatch?.();
    this.#unwatch = () => {};
    this.#early = undefined;

    const peers = [...this.#peers.values()];
    this.#peers.clear();
    await Promise.all(peers.map(({ calls }) => calls.close()));
  }

  #notify(topic: string): void {
    const relay = this.#context.notificationRelay;
    if (relay !== undefined) {
      this.#wake(topic);
      relay.send(topic);
      return;
    }

    this.#discover();
    this.#wake(topic);
    if (this.#early !== undefined && this.#early.size < limits.topicsMax) this.#early.add(topic);
    for (const peer of this.#peers.values()) void this.#send(peer, [topic]);
  }

  async *#watch(topic: string, signal: AbortSignal): AsyncGenerator<void, void> {
    markStreamToEndOnDrain(signal);
    const relay = this.#context.notificationRelay;
    if (relay === undefined) this.#discover();

    let woken = Promise.withResolvers<void>();
    const wake = (): void => woken.resolve();
    const watchers = this.#watchers.get(topic) ?? new Set();
    this.#watchers.set(topic, watchers.add(wake));

    const unsubscribe = relay?.subscribe(topic, wake);
    signal.addEventListener('abort', wake);

    try {
      while (!signal.aborted) {
        yield;
        const timer = this.#context.host.clock.setTimer(limits.notificationLostMs, wake);
        await woken.promise;
        timer.cancel();
        woken = Promise.withResolvers();
      }
    } finally {
      signal.removeEventListener('abort', wake);
      unsubscribe?.();
      watchers.delete(wake);
      if (watchers.size === 0) this.#watchers.delete(topic);
    }
  }

  #wake(topic: string): void {
    for (const wake of this.#watchers.get(topic) ?? []) wake();
  }

  #discover(): void {
    const { name, discovery } = this.#context;
    this.#unwatch ??= discovery.watch(name, (view) => {
      if (view.status === 'known') this.#updatePeers(view.instances);
    });
  }

  #updatePeers(instances: readonly Instance[]): void {
    const listed = new Map(instances.map((each) => [`${each.id} ${each.incarnation}`, each]));
    const gone = [...this.#peers].filter(([key]) => !listed.has(key));
    const added = [...listed].filter(([key]) => !this.#peers.has(key));

    for (const [key, { calls }] of gone) {
      this.#peers.delete(key);
      calls.close().catch(ignore);
    }

    for (const [key, instance] of added) {
      // The peer is reported as ready whatever its real state, because a draining instance may still have
      // watchers to notify.
      const only: Discovery = {
        watch(_service, listener) {
          listener({ status: 'known', instances: [{ ...instance, state: 'ready', weight: 1 }] });
          return () => {};
        },
      };
      const peer = { calls: this.#context.callsBy(only), unsent: undefined };
      this.#peers.set(key, peer);
      if (this.#early?.size) void this.#send(peer, this.#early);
    }

    this.#early = undefined;
    const hasChanged = gone.length + added.length > 0;
    if (hasChanged) {
      for (const topic of this.#watchers.keys()) this.#wake(topic);
    }
  }

  /**
   * Sends one request at a time to a peer. Each request carries all topics that were notified during the
   * previous request.
   */
  async #send(peer: Peer, topics: Iterable<string>): Promise<void> {
    const isBusy = peer.unsent !== undefined;
    peer.unsent ??= new Set();
    for (const topic of topics) {
      if (peer.unsent.size < limits.topicsMax) peer.unsent.add(topic);
    }
    if (isBusy) return;

    const { name, env, host } = this.#context;
    const headers = keyHeaders(env.clusterKey);

    while (peer.unsent.size > 0) {
      const json = [...peer.unsent];
      peer.unsent.clear();

      // The call gets a new context, so that it does not inherit the deadline of the request that called
      // `notify`.
      const context = new CallContext({ random: host.random });
      const options = { headers, context, idempotent: true, timeoutMs: limits.notificationTimeoutMs };
      await peer.calls.request(name, { method: 'POST', path, json, ...options }).catch(ignore);
    }

    peer.unsent = undefined;
  }
}

function checked(topic: string): string {
  if (typeof topic === 'string' && topic.length <= limits.topicLengthMax) return topic;
  throw new HoldfastError(
    'internal',
    `A topic must be a string of at most ${limits.topicLengthMax} characters.`,
  );
}
