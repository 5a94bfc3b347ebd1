import { linkMagic } from 'holdfast/link';

/**
 * The categories of link traffic. `writes`, `claims` and `openings` are records, each with its share of the
 * message overhead. `antiEntropy` is the vectors of pulls, `acks` the durability acknowledgements,
 * `greetings` the handshakes of links and replicas, and `other` snapshots and anything else.
 */
export const linkTrafficCategories = [
  'writes',
  'claims',
  'openings',
  'antiEntropy',
  'acks',
  'heartbeats',
  'greetings',
  'other',
] as const;

export type LinkTrafficCategory = (typeof linkTrafficCategories)[number];
export type LinkTrafficByCategory = Readonly<Record<LinkTrafficCategory, number>>;

/**
 * The parts of the link and store wire formats that the meter needs. They are parsed independently on
 * purpose, so that the results reflect the network and not the sender's accounting. A change to either format
 * fails the measurement tests, which compare these counts with the applied records.
 */
const headerBytes = 12;
const frames = { hello: 1, refuse: 4, heartbeat: 16, message: 17 } as const;
const messages: readonly (LinkTrafficCategory | 'records')[] = [
  'other',
  'greetings',
  'greetings',
  'antiEntropy',
  'records',
  'acks',
  'greetings',
];
const records: readonly LinkTrafficCategory[] = [
  'other',
  'writes',
  'writes',
  'claims',
  'openings',
  'openings',
  'writes',
  'writes',
  'claims',
];

/** The bytes and item counts of all links together, by purpose. */
export class LinkTrafficTotals {
  readonly #bytes = zeros();
  readonly #counts = zeros();
  /** All bytes written, including incomplete frames. */
  written = 0;

  /** The bytes so far, by purpose. */
  get bytes(): LinkTrafficByCategory {
    return { ...this.#bytes };
  }

  /** The number of records, messages or frames, by purpose. */
  get counts(): LinkTrafficByCategory {
    return { ...this.#counts };
  }

  add(purpose: LinkTrafficCategory, bytes: number, count = 1): void {
    this.#bytes[purpose] += bytes;
    this.#counts[purpose] += count;
  }
}

/** One direction of one connection, cut into frames. Every byte is counted once, with its whole frame. */
export class LinkFrameByteCounter {
  readonly #traffic: LinkTrafficTotals;
  #rest: Uint8Array = new Uint8Array(0);
  #hasMagic = false;

  constructor(traffic: LinkTrafficTotals) {
    this.#traffic = traffic;
  }

  push(bytes: Uint8Array): void {
    this.#traffic.written += bytes.byteLength;
    const all = this.#rest.byteLength === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    let at = 0;
    if (!this.#hasMagic && all.byteLength >= linkMagic.byteLength) {
      this.#hasMagic = true;
      at = linkMagic.byteLength;
      this.#traffic.add('greetings', at);
    }
    while (this.#hasMagic && all.byteLength - at >= headerBytes) {
      const view = new DataView(all.buffer, all.byteOffset + at);
      const end = at + headerBytes + view.getUint32(0);
      if (end > all.byteLength) break;
      this.#frame(view.getUint8(4), view.getUint16(6), all.subarray(at + headerBytes, end));
      at = end;
    }
    this.#rest = all.subarray(at);
  }

  #frame(type: number, kind: number, payload: Uint8Array): void {
    const bytes = headerBytes + payload.byteLength;
    if (type === frames.heartbeat) this.#traffic.add('heartbeats', bytes);
    else if (type >= frames.hello && type <= frames.refuse) this.#traffic.add('greetings', bytes);
    else if (type !== frames.message) this.#traffic.add('other', bytes);
    else {
      const purpose = messages[kind] ?? 'other';
      if (purpose === 'records') this.#records(payload);
      else this.#traffic.add(purpose, bytes);
    }
  }

  /** Parses `epoch wantsAck (length record)*`, and divides the overhead evenly among the records. */
  #records(payload: Uint8Array): void {
    let [, at] = varint(payload, 0);
    at++;
    const found: { readonly purpose: LinkTrafficCategory; readonly bytes: number }[] = [];
    let overhead = headerBytes + at;
    while (at < payload.byteLength) {
      const [length, start] = varint(payload, at);
      overhead += start - at;
      found.push({ purpose: records[payload[start] ?? 0] ?? 'other', bytes: length });
      at = start + length;
    }
    for (const { purpose, bytes } of found) this.#traffic.add(purpose, bytes + overhead / found.length);
  }
}

/** A LEB128 number, and where it ends. */
function varint(bytes: Uint8Array, start: number): readonly [value: number, end: number] {
  let value = 0;
  let scale = 1;
  for (let at = start; ; at++) {
    const byte = bytes[at] ?? 0;
    value += (byte & 0x7f) * scale;
    if (byte < 0x80) return [value, at + 1];
    scale *= 0x80;
  }
}

export function subtractLinkTraffic(
  later: LinkTrafficByCategory,
  earlier: LinkTrafficByCategory,
): LinkTrafficByCategory {
  const result = zeros();
  for (const purpose of linkTrafficCategories) result[purpose] = later[purpose] - earlier[purpose];
  return result;
}

export function sumLinkTraffic(amounts: LinkTrafficByCategory): number {
  return linkTrafficCategories.reduce((sum, purpose) => sum + amounts[purpose], 0);
}

function zeros(): Record<LinkTrafficCategory, number> {
  return Object.fromEntries(linkTrafficCategories.map((purpose) => [purpose, 0])) as Record<
    LinkTrafficCategory,
    number
  >;
}
