import { setTimeout } from 'node:timers/promises';
import { CausalHistory, checkCausal } from 'holdfast/checkers';
import { HoldfastError } from 'holdfast/std';
import type { Check, ClientOperation } from 'holdfast/topology';
import { limits } from './limits.ts';
import { type ReplicaResponse, send } from './request.ts';
import { Session } from './session.ts';

export interface ClientsOptions {
  /** `host:port` of each replica. */
  readonly addresses: readonly string[];
  readonly sessions: number;
  /** The prefix of all their keys and values. They do not touch other keys. */
  readonly prefix?: string | undefined;
  readonly restMs?: number | undefined;
  readonly requestMs?: number | undefined;
  /** The time that replicas get to converge. The default is `limits.settleMaxMs`. */
  readonly settleMaxMs?: number | undefined;
  readonly record?: ((operation: ClientOperation) => void) | undefined;
}

/** Clients that read and write, with checks of the store's guarantees afterwards. */
export class StoreClients {
  readonly sessions: readonly Session[];
  readonly #addresses: readonly string[];
  readonly #contested: readonly string[];
  readonly #history = new CausalHistory();
  readonly #settleMaxMs: number;
  /** The write-once keys that were attempted and may exist, and those that were acknowledged and must. */
  readonly #tried = new Set<string>();
  readonly #kept = new Set<string>();
  #running: Promise<unknown> = Promise.resolve();

  constructor({ addresses, sessions, prefix = '', settleMaxMs, ...options }: ClientsOptions) {
    this.#addresses = addresses;
    this.#settleMaxMs = settleMaxMs ?? limits.settleMaxMs;
    this.#contested = ['a', 'b', 'c', 'd', 'e'].map((key) => `${prefix}${key}`);
    this.sessions = Array.from({ length: sessions }, (_, number) => {
      const first = number % addresses.length;
      const name = `${prefix}s${number}`;
      return new Session({
        ...options,
        name,
        addresses: [...addresses.slice(first), ...addresses.slice(0, first)],
        history: this.#history.session(name),
        contested: this.#contested,
        onTried: (key) => this.#tried.add(key),
        onKept: (key) => this.#kept.add(key),
      });
    });
  }

  start(): this {
    this.#running = Promise.all(this.sessions.map((session) => session.run()));
    return this;
  }

  async stop(): Promise<void> {
    for (const session of this.sessions) session.stop();
    await this.#running;
  }

  /**
   * Checks that every replica eventually covers each session's token, has every acknowledged write and equals
   * the others, and that the sessions' history was causally consistent.
   */
  async check(): Promise<readonly Check[]> {
    const behind = await this.#behind(this.#settledByMs());
    if (behind.length > 0) {
      const notJudged = 'Not every replica has caught up yet.';
      return [
        { name: 'convergence', counterExample: behind },
        { name: 'nothing-lost', notJudged },
        this.#causal(),
      ];
    }
    const nothingLost = await this.#nothingLost(this.#settledByMs());
    const unequal = (await holdsBy(this.#settledByMs(), () => this.#isEqual())) ? [] : await this.#states();
    await this.#recordFinals();
    return [{ name: 'convergence', counterExample: unequal }, nothingLost, this.#causal()];
  }

  /**
   * Deletes the clients' keys at every replica, since one may have writes that are not replicated yet. Throws
   * `unavailable` if a replica fails to delete them.
   */
  async clean(): Promise<void> {
    const lastMs = this.#settledByMs();
    const cleanAt = (address: string): Promise<void> =>
      eachOf([...this.#tried, ...this.#contested], async (key) => {
        const isGone = async (): Promise<boolean> => {
          const response = await send({ address, method: 'DELETE', key, withinMs: limits.requestMs });
          return response?.status === 200 || response?.status === 404;
        };
        if (await holdsBy(lastMs, isGone)) return;
        throw new HoldfastError('unavailable', `${address} does not delete ${key}, and maybe others.`);
      });
    // Clean each replica even if another one fails.
    const results = await Promise.allSettled(this.#addresses.map(cleanAt));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  #settledByMs(): number {
    return performance.now() + this.#settleMaxMs;
  }

  /** All replicas are queried concurrently, so the timeouts of absent ones do not add up. */
  async #behind(lastMs: number): Promise<readonly string[]> {
    const pairs = this.#addresses.flatMap((address) =>
      this.sessions.map((session) => ({ address, session })),
    );
    const problems = pairs.map(async ({ address, session: { metadata, name } }) => {
      const response = await this.#getBy(lastMs, address, this.#contested[0] as string, metadata);
      return response === undefined ? [`${address} never caught up with what ${name} saw.`] : [];
    });
    return (await Promise.all(problems)).flat();
  }

  #causal(): Check {
    const verdict = checkCausal(this.#history);
    return { name: 'causal', counterExample: verdict.ok ? [] : verdict.violation.lines };
  }

  async #nothingLost(lastMs: number): Promise<Check> {
    const name = 'nothing-lost';
    const lost: string[] = [];
    const silent = new Set<string>();
    for (const address of this.#addresses) {
      await eachOf([...this.#kept], async (key) => {
        const response = silent.has(address) ? undefined : await this.#getBy(lastMs, address, key);
        if (response === undefined) silent.add(address);
        else if (response.body.value !== key) {
          const found = JSON.stringify(response.body.value ?? null);
          lost.push(`${key} was acknowledged, and reads ${found} at ${address} (${response.status}).`);
        }
      });
    }
    const [away] = silent;
    if (lost.length === 0 && away !== undefined)
      return { name, notJudged: `${away} did not report its contents.` };
    const more = lost.length - limits.shownMax;
    return {
      name,
      counterExample: more > 0 ? [...lost.slice(0, limits.shownMax), `and ${more} more`] : lost,
    };
  }

  async #isEqual(): Promise<boolean> {
    return new Set((await this.#states()).map((state) => state.replace(/^\S+ /, ''))).size === 1;
  }

  async #states(): Promise<readonly string[]> {
    return Promise.all(
      this.#addresses.map(async (address) => {
        const values = this.#contested.map(
          async (key) => (await this.#get(address, key))?.body.value ?? null,
        );
        return `${address} has ${JSON.stringify(await Promise.all(values))}`;
      }),
    );
  }

  async #recordFinals(): Promise<void> {
    for (const address of this.#addresses) {
      const final = this.#history.final(address);
      for (const key of this.#contested) {
        const response = await this.#get(address, key);
        if (response?.status === 200) final.get(key, response.body.value as string);
        else if (response?.status === 404) final.absent(key);
      }
    }
  }

  /** Polls until the replica returns its state. Returns undefined at the deadline. */
  async #getBy(
    lastMs: number,
    address: string,
    key: string,
    metadata?: unknown,
  ): Promise<ReplicaResponse | undefined> {
    let response: ReplicaResponse | undefined;
    const hasResponded = await holdsBy(lastMs, async () => {
      response = await this.#get(address, key, metadata);
      return response !== undefined && response.status < 500;
    });
    return hasResponded ? response : undefined;
  }

  #get(address: string, key: string, metadata?: unknown): Promise<ReplicaResponse | undefined> {
    return send({ address, method: 'GET', key, metadata, withinMs: limits.requestMs });
  }
}

/** Polls at least once until the condition holds. Returns false at `lastMs`, by `performance.now()`. */
async function holdsBy(lastMs: number, holds: () => Promise<boolean>): Promise<boolean> {
  while (!(await holds())) {
    if (performance.now() > lastMs) return false;
    await setTimeout(limits.pollMs);
  }
  return true;
}

async function eachOf<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const rest = items[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (const item of rest) await work(item);
  };
  await Promise.all(Array.from({ length: limits.readsMax }, worker));
}
