import { randomBytes } from 'node:crypto';
import { nodeHost } from 'holdfast/host/node';
import { type Link, Links } from 'holdfast/link';
import { freePort, until } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import { limits } from './limits.ts';
import {
  concatBytes,
  encodeId,
  encodeTestReplicationBatch,
  encodeTestVersionVector,
  encodeText,
  encodeUint8,
  handshakeVerdicts,
  replicaMessageKinds,
  varint,
} from './wire.ts';

export interface RoguePeerOptions {
  /** The replica that the rogue peer attacks. */
  readonly target: string;
  readonly clusterKey?: string | undefined;
  /** The address that the rogue peer claims as its own. The default is a new address. */
  readonly address?: string;
}

/** A peer that follows the link protocol but sends whatever messages a test chooses. */
export class RoguePeer {
  readonly address: string;
  readonly node = newId();
  readonly origin = newId();
  /** The sequence number of this peer's next record. */
  sequence = 1;
  ups = 0;
  downs = 0;
  /** The number of pull requests received. */
  pulls = 0;
  /** The latest message of each kind. */
  readonly heard = new Map<number, Uint8Array>();
  readonly #links: Links;
  #link: Link;

  /** Resolves once the link is up. */
  static async connect(options: RoguePeerOptions): Promise<RoguePeer> {
    const peer = new RoguePeer(options, options.address ?? `127.0.0.1:${await freePort()}`);
    await until(async () => peer.ups > 0, `the rogue has a link to ${options.target}`);
    return peer;
  }

  private constructor({ target, clusterKey }: RoguePeerOptions, address: string) {
    this.address = address;
    this.#links = new Links({
      host: nodeHost({ faultsAllowed: false }),
      address,
      session: newId(),
      // A store without a name, and no timestamp of a start.
      hello: () => concatBytes(encodeText(''), varint(0)),
      ...(clusterKey === undefined ? {} : { clusterKey }),
      listener: {
        up: () => {
          this.ups++;
        },
        down: () => {
          this.downs++;
          this.heard.clear();
        },
        message: (_link, kind, payload) => {
          this.heard.set(kind, payload.slice());
          if (kind === replicaMessageKinds.pull) this.pulls++;
        },
        stream: (_link, _kind, _payload, stream) => ({
          data: (bytes) => stream.consumed(bytes.byteLength),
          ended: () => stream.end(),
          closed: () => {},
        }),
      },
    });
    this.#link = this.#links.connect(target);
  }

  get link(): Link {
    return this.#link;
  }

  say(kind: number, payload: Uint8Array): void {
    this.#link.send(kind, payload);
    this.#link.flush();
  }

  greet(applied: Iterable<readonly [string, number]> = [], as: { group?: number } = {}): void {
    this.say(
      replicaMessageKinds.greet,
      concatBytes(
        varint(1),
        varint(as.group ?? 0),
        encodeText(this.address),
        encodeId(this.node),
        varint(1),
        encodeId(this.origin),
        encodeTestVersionVector(applied),
      ),
    );
  }

  judge(judgement: (typeof handshakeVerdicts)[number]): void {
    this.say(
      replicaMessageKinds.verdict,
      concatBytes(
        encodeUint8(handshakeVerdicts.indexOf(judgement)),
        encodeUint8(1),
        encodeUint8(0),
        encodeUint8(0),
        encodeUint8(0),
      ),
    );
  }

  /** Joins as a replica would. Resolves to the epoch under which its records are accepted. */
  async enter(): Promise<number> {
    this.greet();
    this.judge('open');
    await until(async () => this.heard.has(replicaMessageKinds.verdict), 'the rogue is judged');
    const isOpen = async (): Promise<boolean> => this.heard.get(replicaMessageKinds.verdict)?.[0] === 0;
    if (!(await isOpen())) this.say(replicaMessageKinds.join, concatBytes(varint(0), encodeId(this.node)));
    await until(isOpen, 'the rogue is let in');
    this.greet();
    await until(async () => this.heard.has(replicaMessageKinds.pull), 'the rogue is asked for what it has');
    return this.epoch;
  }

  /** Makes the target close the link if it is still open, and reconnects. */
  async again(): Promise<void> {
    const connection = this.ups;
    this.say(999, Buffer.alloc(1));
    await until(async () => this.downs >= connection, 'the rogue is cut off', limits.waitMs);

    // The old link would back off for up to 8 s, because its connections keep being closed.
    this.#link.close();
    const { ups } = this;
    this.#link = this.#links.connect(this.#link.address);
    await until(async () => this.ups > ups, 'the rogue comes back', limits.waitMs);
  }

  /** The epoch under which the target currently accepts records. */
  get epoch(): number {
    const [first = 0] = must(this.heard.get(replicaMessageKinds.pull), 'a pull');
    return first;
  }

  send(...list: readonly Uint8Array[]): void {
    this.say(replicaMessageKinds.records, encodeTestReplicationBatch(this.epoch, list));
  }

  close(): Promise<void> {
    return new Promise((resolve) => this.#links.close(resolve));
  }
}

export function newId(): string {
  return randomBytes(8).toString('hex');
}
