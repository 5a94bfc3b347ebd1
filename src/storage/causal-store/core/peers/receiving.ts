/**
 * - `stopped`: the peer's records are ignored until the next pull.
 * - `healing`: like `stopped`, but nothing brings the next pull forward. It follows a cut.
 * - `streaming`: a pull has been sent, and the records that carry its epoch are accepted.
 */
export type ReceivingState = 'stopped' | 'healing' | 'streaming';

/** The flow of records from a peer to this replica. */
export class PeerReceiving {
  #state: ReceivingState = 'stopped';
  /** Rises whenever the flow stops or starts over, so that messages still in flight are ignored. */
  #epoch = 0;
  #pullDueMs = 0;
  /** Something that the peer has sent was dropped, so the next pull must start over. */
  #hasGap = false;
  #wantsWhole = false;
  /** The peer waits to hear that its records are durable here. */
  #isAckOwed = false;
  /** The highest sequence of the peer's incarnation that this replica has acknowledged. */
  #ackSent = 0;

  get state(): ReceivingState {
    return this.#state;
  }

  get epoch(): number {
    return this.#epoch;
  }

  get pullDueMs(): number {
    return this.#pullDueMs;
  }

  get hasGap(): boolean {
    return this.#hasGap;
  }

  /** Whether pulls ask for the peer's whole state, to merge it. */
  get wantsWhole(): boolean {
    return this.#wantsWhole;
  }

  get isAckOwed(): boolean {
    return this.#isAckOwed;
  }

  get ackSent(): number {
    return this.#ackSent;
  }

  /** Notes that a pull is sent. */
  becomeStreaming(nextPullMs: number): void {
    if (this.#state !== 'streaming' || this.#hasGap) this.#epoch++;
    this.#state = 'streaming';
    this.#hasGap = false;
    this.#pullDueMs = nextPullMs;
  }

  /** Ignores everything that the peer has sent so far. */
  stop(): void {
    this.#epoch++;
    if (this.#state === 'streaming') this.#state = 'stopped';
  }

  becomeHealing(nextPullMs: number): void {
    this.#state = 'healing';
    this.#pullDueMs = nextPullMs;
  }

  endHealing(): void {
    if (this.#state === 'healing') this.#state = 'stopped';
  }

  pullAtOnce(): void {
    if (this.#state !== 'healing') this.#pullDueMs = 0;
  }

  noteGap(): void {
    this.#hasGap = true;
  }

  /** Starts over now, because records may have been dropped. */
  pullAgain(nowMs: number): void {
    if (this.#state !== 'streaming') return;
    this.#hasGap = true;
    this.#pullDueMs = nowMs;
  }

  askForWhole(): void {
    if (this.#wantsWhole) return;
    this.#wantsWhole = true;
    this.stop();
    this.pullAtOnce();
  }

  stopAskingForWhole(): void {
    this.#wantsWhole = false;
  }

  oweAck(): void {
    this.#isAckOwed = true;
  }

  cancelOwedAck(): void {
    this.#isAckOwed = false;
  }

  sendAck(sequence: number): void {
    this.#ackSent = sequence;
  }

  /** Makes the next acknowledgement be sent, even if it says nothing new. */
  forgetAckSent(): void {
    this.#ackSent = 0;
  }
}
