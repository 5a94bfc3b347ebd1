import type { Random } from '../../foundation/host/index.ts';

/** A request's position in a trace, as in W3C Trace Context (https://www.w3.org/TR/trace-context/). */
export interface TraceContext {
  /** 32 lower-case hex digits, not all zero. */
  readonly traceId: string;
  /** The id of the span that is the parent of subsequent spans: 16 lower-case hex digits, not all zero. */
  readonly spanId: string;
  readonly sampled: boolean;
  /** The `tracestate` header as it was received. */
  readonly state?: string | undefined;
}

const form = /^(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:-|$)/;
const version0Length = 55;
const stateLengthMax = 512;

/** Undefined for a header that is absent or not valid: then a new trace starts (section 4.3). */
export function parseTraceparent(traceparent: unknown, tracestate?: unknown): TraceContext | undefined {
  if (typeof traceparent !== 'string' || traceparent.length > 128) return undefined;
  if (!form.test(traceparent)) return undefined;
  if (traceparent.length > version0Length && traceparent.startsWith('00')) return undefined;
  const traceId = traceparent.slice(3, 35);
  const spanId = traceparent.slice(36, 52);
  const sampled = '13579bdf'.includes(traceparent[version0Length - 1] as string);
  const hasState = typeof tracestate === 'string' && tracestate.length <= stateLengthMax;
  return hasState ? { traceId, spanId, sampled, state: tracestate } : { traceId, spanId, sampled };
}

/** Formats a `traceparent` header. `spanId` becomes the parent span of the request that carries it. */
export function formatTraceparent({ traceId, sampled }: TraceContext, spanId: string): string {
  return `00-${traceId}-${spanId}-${sampled ? '01' : '00'}`;
}

/**
 * A trace that starts here. Its ids are generated lazily, because most are never read. Only `lot`, the last
 * 32 bits of the trace id, is drawn at once: it decides whether the trace is sampled. @internal
 */
export class NewTrace implements TraceContext {
  readonly sampled: boolean;
  readonly #random: Random;
  readonly #lot: number;
  #traceId: string | undefined;
  #spanId: string | undefined;

  constructor(random: Random, lot: number, sampled: boolean) {
    this.#random = random;
    this.#lot = lot;
    this.sampled = sampled;
  }

  get traceId(): string {
    this.#traceId ??= digitsOf(this.#random).take(24) + hexOf(this.#lot);
    return this.#traceId;
  }

  get spanId(): string {
    this.#spanId ??= newSpanId(this.#random);
    return this.#spanId;
  }
}

/** The hex digits of each byte value. On 32-bit numbers, `toString(16)` takes six times as long. */
const hex = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

const hexOf = (u32: number): string =>
  `${hex[u32 >>> 24]}${hex[(u32 >>> 16) & 255]}${hex[(u32 >>> 8) & 255]}${hex[u32 & 255]}`;

/** @internal */
export function newTraceId(random: Random): string {
  return digitsOf(random).take(32);
}

/** @internal */
export function newSpanId(random: Random): string {
  return digitsOf(random).take(16);
}

/**
 * Takes ids from a pre-generated batch of random digits, which makes each id cheap. An all-zero id, which is
 * invalid, is as unlikely as a collision.
 */
class Digits {
  readonly #random: Random;
  #text = '';
  #used = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  take(count: number): string {
    if (this.#used + count > this.#text.length) {
      this.#text = Buffer.from(this.#random.bytes(bytesAtOnce)).toString('hex');
      this.#used = 0;
    }
    this.#used += count;
    return this.#text.slice(this.#used - count, this.#used);
  }
}

const bytesAtOnce = 9_600;
const digits = new WeakMap<Random, Digits>();

function digitsOf(random: Random): Digits {
  let made = digits.get(random);
  if (made === undefined) {
    made = new Digits(random);
    digits.set(random, made);
  }
  return made;
}
