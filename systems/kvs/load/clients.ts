import { setTimeout } from 'node:timers/promises';
import { CausalHistory, checkCausal } from 'holdfast/checkers';
import { HoldfastError } from 'holdfast/std';
import type { Check } from 'holdfast/topology';
import { limits } from './limits.ts';
import { type ReplicaRequest, type ReplicaResponse, sendToReplica } from './request.ts';
import { ClientSession, type SessionOptions } from './session.ts';

export interface KvsLoadClientsOptions extends Omit<SessionOptions, 'name' | 'history' | 'contested'> {
  readonly sessions: number;
  /** The prefix of all keys and values that the clients write. They do not touch other keys. */
  readonly prefix?: string | undefined;
  /** The time that replicas get to converge. The default is `limits.settleMaxMs`. */
  readonly settleMaxMs?: number | undefined;
}

/** Clients that read and write, with checks of the store's guarantees afterwards. */
export class KvsLoadClients {
  readonly sessions: readonly ClientSession[];
  readonly #addresses: readonly string[];
  readonly #contested: readonly string[];
  readonly #history = new CausalHistory();
  readonly #settleMaxMs: number;
  #running: Promise<unknown> = Promise.resolve();

  constructor({ addresses, sessions, prefix = '', settleMaxMs, ...options }: KvsLoadClientsOptions) {
    this.#addresses = addresses;
    this.#settleMaxMs = settleMaxMs ?? limits.settleMaxMs;
    this.#contested = ['a', 'b', 'c', 'd', 'e'].map((key) => `${prefix}${key}`);
    this.sessions = Array.from({ length: sessions }, (_, number) => {
      const first = number % addresses.length;
      const name = `${prefix}s${number}`;
      return new ClientSession({
        ...options,
        name,
        addresses: [...addresses.slice(first), ...addresses.slice(0, first)],
        history: this.#history.session(name),
        contested: this.#contested,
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
   * Checks that every replica eventually accepts each session's causal token, has every acknowledged write
   * and equals the others, and that the sessions' history was causally consistent.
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
    const unequal = await this.#unequal(this.#settledByMs());
    await this.#recordFinals();
    return [{ name: 'convergence', counterExample: unequal }, nothingLost, this.#causal()];
  }

  /**
   * Deletes the clients' keys at every replica, since one may have writes that are not replicated yet. Throws
   * `unavailable` if a replica fails to delete them.
   */
  async clean(): Promise<void> {
    const lastMs = this.#settledByMs();
    const keys = [...this.sessions.flatMap(({ attempted }) => attempted), ...this.#contested];
    const isGone = (status: number): boolean => status === 200 || status === 404;
    const cleanAt = (address: string): Promise<void> =>
      eachOf(keys, async (key) => {
        if (await sendUntil(lastMs, { address, method: 'DELETE', key }, isGone)) return;
        throw new HoldfastError('unavailable', `${address} does not delete ${key}, and maybe others.`);
      });
    // Clean each replica even if another one fails.
    const results = await Promise.allSettled(this.#addresses.map(cleanAt));
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  #settledByMs(): number {
    return performance.now() + this.#settleMaxMs;
  }

  /** All replicas are queried concurrently, so the timeouts of unreachable replicas do not add up. */
  async #behind(lastMs: number): Promise<readonly string[]> {
    const pairs = this.#addresses.flatMap((address) =>
      this.sessions.map((session) => ({ address, session })),
    );
    const key = this.#contested[0] as string;
    const problems = pairs.map(async ({ address, session: { metadata, name } }) => {
      const response = await sendUntil(lastMs, { address, method: 'GET', key, metadata });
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
    const keys = this.sessions.flatMap(({ acknowledged }) => acknowledged);
    for (const address of this.#addresses) {
      await eachOf(keys, async (key) => {
        if (silent.has(address)) return;
        const response = await sendUntil(lastMs, { address, method: 'GET', key });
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

  /** Waits until all replicas hold the same values. Returns what each holds if they still differ then. */
  async #unequal(lastMs: number): Promise<readonly string[]> {
    for (;;) {
      const states = await Promise.all(this.#addresses.map((address) => this.#stateAt(address)));
      if (new Set(states).size === 1) return [];
      if (performance.now() > lastMs)
        return states.map((state, at) => `${this.#addresses[at]} has ${state}`);
      await setTimeout(limits.pollMs);
    }
  }

  async #stateAt(address: string): Promise<string> {
    const responses = await Promise.all(
      this.#contested.map((key) => sendToReplica({ address, method: 'GET', key })),
    );
    return JSON.stringify(responses.map((response) => response?.body.value ?? null));
  }

  async #recordFinals(): Promise<void> {
    for (const address of this.#addresses) {
      const final = this.#history.final(address);
      for (const key of this.#contested) {
        const response = await sendToReplica({ address, method: 'GET', key });
        if (response?.status === 200) final.get(key, response.body.value as string);
        else if (response?.status === 404) final.absent(key);
      }
    }
  }
}

/** Repeats a request until its status is accepted. Returns undefined at `lastMs`, by `performance.now()`. */
async function sendUntil(
  lastMs: number,
  request: ReplicaRequest,
  isAccepted = (status: number) => status < 500,
): Promise<ReplicaResponse | undefined> {
  for (;;) {
    const response = await sendToReplica(request);
    if (response !== undefined && isAccepted(response.status)) return response;
    if (performance.now() > lastMs) return undefined;
    await setTimeout(limits.pollMs);
  }
}

async function eachOf<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const rest = items[Symbol.iterator]();
  const worker = async (): Promise<void> => {
    for (const item of rest) await work(item);
  };
  await Promise.all(Array.from({ length: limits.readsMax }, worker));
}
