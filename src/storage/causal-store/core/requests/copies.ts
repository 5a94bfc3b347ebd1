import { limits } from '../../limits.ts';
import type { Effects } from '../effects.ts';
import type { CausalStoreRequest } from '../events.ts';
import type { RecordSender } from '../replication/record-sender.ts';
import { type AwaitingCopies, CopyWaitQueue } from './wait-queues.ts';

export interface CopiesParts {
  readonly effects: Effects;
  readonly recordSender: RecordSender;
}

/** Holds back the response to a durable write until as many disks have it as its client has asked for. */
export class Copies {
  readonly #parts: CopiesParts;
  readonly #waiting = new CopyWaitQueue();

  constructor(parts: CopiesParts) {
    this.#parts = parts;
  }

  get dueMs(): number {
    return this.#waiting.dueMs;
  }

  respondWhenCopied(
    { id, copies = 1 }: CausalStoreRequest,
    sequence: number,
    result: AwaitingCopies['result'],
    nowMs: number,
  ): void {
    const { effects, recordSender } = this.#parts;
    if (copies <= 1 || recordSender.copiesOf(sequence) >= copies) {
      effects.respond(id, result);
      return;
    }

    const write = { id, result, sequence, copies, dueMs: nowMs + limits.copiesWaitMs };
    if (this.#waiting.size < limits.copiesWaitingMax) this.#waiting.add(write);
    else this.#respondUnconfirmed([write]);
  }

  /** Responds to the writes that enough peers have now acknowledged. */
  onAck(): void {
    if (this.#waiting.size === 0) return;

    const { effects, recordSender } = this.#parts;
    const confirmed = this.#waiting.confirmed((sequence) => recordSender.copiesOf(sequence));
    for (const { id, result } of confirmed) effects.respond(id, result);
  }

  expire(nowMs: number): void {
    this.#respondUnconfirmed(this.#waiting.expired(nowMs));
  }

  /** Peers acknowledge only the current incarnation's records, so the earlier ones are never confirmed. */
  onRenewal(): void {
    this.#respondUnconfirmed(this.#waiting.all());
  }

  #respondUnconfirmed(writes: readonly AwaitingCopies[]): void {
    for (const { id, result } of writes)
      this.#parts.effects.respond(id, { ...result, isReplicated: false });
  }
}
