import { assert } from '../../../../foundation/std/index.ts';
import type { VersionVector } from '../data/vector.ts';

/**
 * - `idle`: nothing is sent until the peer pulls.
 * - `records`: the peer gets what it lacked from the log, and then each new record of this incarnation.
 * - `snapshot`: the log could not serve the pull, so the peer gets a snapshot. Its pulls are ignored.
 */
export type SendingState = 'idle' | 'records' | 'snapshot';

/** The response to a pull that the log can serve. */
export interface RecordStream {
  readonly epoch: number;
  /** The peer's version vector when it pulled. It may have dropped records that were sent since. */
  readonly had: VersionVector;
  /** The records of each origin that were sent or that the peer already had. */
  readonly sent: Map<string, number>;
  /** The next position of the log to look at. */
  cursor: number;
  /** Before this log position, the records of all origins are sent. After it, only this incarnation's. */
  readonly catchUpEnd: number;
}

/** The flow of records from this replica to a peer. */
export class PeerSending {
  #state: SendingState = 'idle';
  #stream: RecordStream | undefined;
  #ackReceived = 0;

  get state(): SendingState {
    return this.#state;
  }

  /** Defined in the state `records`. */
  get stream(): RecordStream | undefined {
    return this.#stream;
  }

  /** The highest sequence of this incarnation that the peer has acknowledged as durable. */
  get ackReceived(): number {
    return this.#ackReceived;
  }

  beginRecords(stream: RecordStream): void {
    assert(this.#state !== 'snapshot', 'no records are sent beside a snapshot');
    this.#state = 'records';
    this.#stream = stream;
  }

  /** A snapshot goes on, until the driver reports its end. */
  endRecords(): void {
    if (this.#state === 'records') this.#state = 'idle';
    this.#stream = undefined;
  }

  beginSnapshot(): void {
    assert(this.#state === 'idle', 'a snapshot is all that a peer is sent');
    this.#state = 'snapshot';
  }

  endSnapshot(): void {
    if (this.#state === 'snapshot') this.#state = 'idle';
  }

  receiveAck(sequence: number): void {
    this.#ackReceived = Math.max(this.#ackReceived, sequence);
  }

  forgetAckReceived(): void {
    this.#ackReceived = 0;
  }

  assertInvariants(): void {
    const hasStream = this.#stream !== undefined;
    assert(hasStream === (this.#state === 'records'), 'there is a stream exactly while records are sent');
  }
}
