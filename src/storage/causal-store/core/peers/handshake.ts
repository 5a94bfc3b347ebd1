import { assert } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { Greeting, Verdict, VerdictMessage } from '../../messages.ts';
import type { VersionVector } from '../data/vector.ts';

/**
 * What this replica and a peer have said to each other. Each sends a greeting, and responds to the other's
 * with a verdict. Both are kept when the link goes down, until the next one is up.
 */
export class PeerHandshake {
  #greeting: Omit<Greeting, 'applied'> | undefined;
  /** The incarnation of the latest greeting, on this link or an earlier one. */
  #lastOrigin: string | undefined;
  #appliedAtGreeting: VersionVector | undefined;
  #verdictSent: Verdict | undefined;
  #verdictReceived: VerdictMessage | undefined;
  #joinDueMs = 0;

  /** Who the peer says it is. */
  get greeting(): Omit<Greeting, 'applied'> | undefined {
    return this.#greeting;
  }

  /** The peer's vector in its greeting. It can be large, so only a blank replica keeps it. */
  get appliedAtGreeting(): VersionVector | undefined {
    return this.#appliedAtGreeting;
  }

  /** This replica's verdict on the peer. */
  get verdictSent(): Verdict | undefined {
    return this.#verdictSent;
  }

  /** The peer's verdict on this replica. */
  get verdictReceived(): VerdictMessage | undefined {
    return this.#verdictReceived;
  }

  /** Whether each has accepted the other as a member. */
  get isOpen(): boolean {
    return this.#verdictSent === 'open' && this.#verdictReceived?.verdict === 'open';
  }

  /** Begins the handshake of a new link. */
  restart(): void {
    this.#greeting = undefined;
    this.#verdictSent = undefined;
    this.forgetVerdictReceived();
  }

  /** Returns whether the greeting is the first of its incarnation. Undefined stands for an unusable one. */
  receiveGreeting(greeting: Greeting | undefined, keepsVector: boolean): boolean {
    if (greeting === undefined) {
      this.#greeting = undefined;
      return false;
    }

    const { applied, ...identity } = greeting;
    const isNewIncarnation = this.#lastOrigin !== identity.origin;
    this.#greeting = identity;
    this.#lastOrigin = identity.origin;
    this.#appliedAtGreeting = keepsVector ? applied : undefined;
    return isNewIncarnation;
  }

  sendVerdict(verdict: Verdict): void {
    this.#verdictSent = verdict;
  }

  receiveVerdict(message: VerdictMessage): void {
    this.#verdictReceived = message;
    if (message.verdict !== 'rejoin') this.#joinDueMs = 0;
  }

  forgetVerdictReceived(): void {
    this.#verdictReceived = undefined;
    this.#joinDueMs = 0;
  }

  /** Whether a join request may be sent. One that has had no result is repeated after `limits.joinMs`. */
  isJoinDue(nowMs: number): boolean {
    return nowMs >= this.#joinDueMs;
  }

  sendJoin(nowMs: number): void {
    this.#joinDueMs = nowMs + limits.joinMs;
  }

  assertInvariants(): void {
    const isGreeted = this.#greeting !== undefined;
    assert(!isGreeted || this.#verdictSent !== undefined, 'a greeting has got its verdict');
    assert(isGreeted || this.#verdictSent !== 'open', 'only a peer that has greeted is accepted');
  }
}
