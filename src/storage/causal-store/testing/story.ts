import type { Partition } from '../../../verification/simulator/index.ts';
import type { StoreRecord } from '../core/data/record.ts';
import { decodeToken, type StoreResult } from '../index.ts';
import { CausalStoreTestCluster, causalTokenOf, replicaAddressOf } from './cluster.ts';

/** A cluster whose events are recorded line by line, each with its time in seconds. */
export class CausalStoreWalkthrough {
  readonly cluster: CausalStoreTestCluster;
  readonly #lines: string[] = [];
  /** Display names by incarnation: `r1.2` is the second incarnation of r1. */
  readonly #names = new Map<string, string>();
  readonly #incarnations = new Map<string, number>();

  constructor(title: string, size: number) {
    this.#lines.push(title, '='.repeat(title.length), '');
    this.cluster = CausalStoreTestCluster.ready(size);
    this.tell(`${this.cluster.names.join(', ')} are up and linked`);
    this.applied();
  }

  get text(): string {
    return `${this.#lines.join('\n')}\n`;
  }

  /** Adds a commentary on what follows. */
  say(...lines: readonly string[]): void {
    this.#lines.push('', ...lines.map((line) => `# ${line}`));
  }

  tell(line: string): void {
    this.#lines.push(`${(this.cluster.nowMs / 1000).toFixed(1).padStart(6)} s  ${line}`);
  }

  client(name: string): CausalStoreWalkthroughClient {
    return new CausalStoreWalkthroughClient(this, name);
  }

  /** Advances the simulated time. */
  wait(seconds: number): void {
    this.cluster.runFor(seconds * 1000);
  }

  /** Prints the applied vectors of these replicas, or of all. */
  applied(...names: readonly string[]): void {
    for (const name of names.length > 0 ? names : this.cluster.names) {
      if (!this.cluster.isUp(name)) continue;
      const { applied } = this.cluster.store(name).replica.ledger.state;
      this.#lines.push(`            ${name} has applied ${this.vector(applied)}`);
    }
  }

  cut(name: string): Partition {
    const partition = this.cluster.isolate(name);
    this.tell(`the network: ${name} is cut off from the others`);
    return {
      mend: () => {
        partition.mend();
        this.tell(`the network: ${name} reaches the others again`);
      },
    };
  }

  /** Runs until the condition holds, and returns how many seconds that took. */
  until(condition: () => boolean, what: string, withinMs?: number): number {
    const beganMs = this.cluster.nowMs;
    this.cluster.until(condition, what, withinMs);
    return (this.cluster.nowMs - beganMs) / 1000;
  }

  changeView(at: string, whom: string, present: boolean): void {
    const answer = this.cluster.changeView(at, whom, present);
    const asked = present ? 'PUT' : 'DELETE';
    this.tell(`the operator at ${at}: ${asked} /view ${replicaAddressOf(whom)}: ${answer.kind}`);
  }

  vector(applied: ReadonlyMap<string, number>): string {
    const entries = [...applied].map(([origin, sequence]) => `${this.nameOf(origin)}:${sequence}`);
    return entries.length === 0 ? 'nothing' : entries.sort().join(' ');
  }

  token(text: string): string {
    const dots = decodeToken(text, 0);
    if (dots === 'unknown') return 'unknown';
    return dots.map(({ origin, sequence }) => `${this.nameOf(origin)}:${sequence}`).join(' ') || 'none';
  }

  record({ kind, origin, sequence, dependencies }: StoreRecord): string {
    const has = this.vector(new Map(dependencies.map((dot) => [dot.origin, dot.sequence])));
    return `${kind} ${this.nameOf(origin)}:${sequence}, which says it has ${has}`;
  }

  /**
   * Names are learnt from the running replicas, so call this before another incarnation begins. Any other id
   * is the mark of a merge.
   */
  nameOf(origin: string): string {
    for (const name of this.cluster.names) {
      if (this.cluster.isUp(name)) this.#learn(name, this.cluster.store(name).replica.ledger.own.origin);
    }
    return this.#names.get(origin) ?? 'mark';
  }

  #learn(replica: string, origin: string): void {
    if (this.#names.has(origin)) return;
    const count = (this.#incarnations.get(replica) ?? 0) + 1;
    this.#incarnations.set(replica, count);
    this.#names.set(origin, `${replica}.${count}`);
  }
}

/** A client that carries its token from each response to the next request. */
export class CausalStoreWalkthroughClient {
  readonly #story: CausalStoreWalkthrough;
  readonly #name: string;
  token = '';

  constructor(story: CausalStoreWalkthrough, name: string) {
    this.#story = story;
    this.#name = name;
  }

  put(at: string, key: string, value: string): StoreResult {
    return this.#ask(`PUT ${key} = ${value} at ${at}`, () =>
      this.#story.cluster.put(at, key, value, this.token),
    );
  }

  delete(at: string, key: string): StoreResult {
    return this.#ask(`DELETE ${key} at ${at}`, () => this.#story.cluster.delete(at, key, this.token));
  }

  get(at: string, key: string): StoreResult {
    return this.#ask(`GET ${key} at ${at}`, () => this.#story.cluster.get(at, key, this.token));
  }

  /** Takes over the token of another client. */
  hears(from: CausalStoreWalkthroughClient): void {
    this.token = from.token;
    this.#story.tell(`${this.#name} hears of it from ${from.#name}, and has the token ${this.#shown}`);
  }

  get #shown(): string {
    return `[${this.#story.token(this.token)}]`;
  }

  #ask(what: string, ask: () => StoreResult): StoreResult {
    const before = this.#shown;
    const beganMs = this.#story.cluster.nowMs;
    const answer = ask();
    const waitedMs = Math.round(this.#story.cluster.nowMs - beganMs);
    const waited = waitedMs > 10 ? ` after ${waitedMs} ms` : '';
    this.#story.tell(`${this.#name}, token ${before}: ${what}`);
    if ('token' in answer) this.token = causalTokenOf(answer);
    const value = answer.kind === 'found' ? ` ${JSON.parse(answer.value)}` : '';
    const held = 'token' in answer ? `, token ${this.#shown}` : '';
    const told = answer.kind === 'uncovered' ? '503, causal dependencies not satisfied' : answer.kind;
    this.#story.tell(`    ${told}${value}${waited}${held}`);
    return answer;
  }
}
