import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Link, Reply } from '../../../network/link/index.ts';
import { limits } from '../limits.ts';
import type { Shard } from './shard.ts';
import { UnresponsiveNodeGuard } from './stall-guard.ts';

/** A get or set request, as JSON. The response to a get is the cached text, which is empty for a miss. */
type Request = readonly [key: string] | readonly [key: string, text: string, ttlMs: number];

/** The shard of another instance, reached over a link. That instance passes requests to `serveShard`. */
export class LinkShard implements Shard {
  readonly #link: Link;
  readonly #kind: number;
  readonly #guard: UnresponsiveNodeGuard;

  /** `kind` marks the cache's requests among the others on the link. */
  constructor(link: Link, kind: number, clock: Clock) {
    this.#link = link;
    this.#kind = kind;
    this.#guard = new UnresponsiveNodeGuard(link.address, clock, limits.linkTimeoutMs);
  }

  async get(key: string): Promise<string | undefined> {
    return (await this.#guard.run(() => this.#send([key]))) || undefined;
  }

  async set(key: string, text: string, ttlMs: number): Promise<void> {
    await this.#guard.run(() => this.#send([key, text, ttlMs]));
  }

  #send(request: Request): Promise<string> {
    const link = this.#link;
    return new Promise((resolve, reject) => {
      link.request(this.#kind, Buffer.from(JSON.stringify(request)), limits.stallMsMax, (outcome) => {
        if (outcome.kind === 'answered') resolve(Buffer.from(outcome.payload).toString());
        else reject(new HoldfastError('unavailable', `${link.address} did not respond: ${outcome.kind}.`));
      });
    });
  }
}

/** Responds to one request of a `LinkShard` from this instance's shard. It never rejects. */
export async function serveShard(shard: Shard, payload: Uint8Array, reply: Reply): Promise<void> {
  try {
    const [key, text, ttlMs]: unknown[] = JSON.parse(Buffer.from(payload).toString());
    if (typeof key !== 'string' || key.length > limits.keyCharactersMax) throw new RangeError('key');
    if (text === undefined) return reply.answer(Buffer.from((await shard.get(key)) ?? ''));
    if (typeof text !== 'string' || typeof ttlMs !== 'number') throw new TypeError('entry');
    await shard.set(key, text, ttlMs);
    reply.answer(Buffer.alloc(0));
  } catch {
    reply.refuse('Invalid cache request.');
  }
}
