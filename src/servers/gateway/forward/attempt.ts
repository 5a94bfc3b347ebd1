import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  addresseeHeader,
  type Calls,
  overrideResponse,
  type Sending,
  type Target,
  takesForwarded,
} from '../../../network/calls/index.ts';
import type { ClientConnection } from './client.ts';
import type { ConnectionListener, InstanceConnection, UpstreamResponseSource } from './connection.ts';
import { forwardingAttemptError } from './failure.ts';
import { MultiplexedRequest, type MultiplexedResponseListener } from './linked-request.ts';
import type { ConnectionPool } from './pool.ts';
import { healthVerdictOfStatus, retryAfterMsOf } from './verdict.ts';

/** The maximum number of resends after an idle connection closed while the request was in transit. */
const resendsMax = 8;

/** The forwarded request that an attempt belongs to. It supplies the bytes and passes on the response. */
export interface ForwardedAttemptOwner {
  readonly pool: ConnectionPool;
  readonly calls: Calls;
  readonly client: ClientConnection;
  readonly request: { readonly method: string; readonly upgrade: string | undefined };
  readonly isRepeatable: boolean;
  readonly isGone: boolean;
  readonly fitsLink: boolean;
  readonly status: number;

  wholeRequest(authority: string, target: Target): Buffer;
  writeRequest(connection: InstanceConnection, target: Target, number: number): void;
  instanceDrained(): void;

  headOf(source: UpstreamResponseSource): string;
  eventsBegin(): void;
  passHead(source: UpstreamResponseSource, bytes: Buffer, from: number, to: number): boolean;
  passSwitch(connection: InstanceConnection, bytes: Buffer, ended: () => void): void;
  passHeld(head: string, bytes: readonly Buffer[], from: UpstreamResponseSource | undefined): void;
  responseEnded(): void;

  respondedBadly(attempt: ForwardedAttempt, status: number): void;
  attemptFailed(attempt: ForwardedAttempt, why: string): void;
  cutOff(): void;
}

/** A failure response that is buffered until it is known whether a retry follows. */
interface HeldResponse {
  readonly head: string;
  readonly bytes: Buffer[];
  /** The HTTP connection or multiplexed link broke before the end of the body. */
  isTruncated?: boolean;
}

/**
 * One attempt of a request at one instance. It settles once. If a reused connection breaks before the first
 * response byte, it was closed as idle while the request was in transit. A repeatable request is then resent
 * on another connection (RFC 9110, 9.2.2; RFC 9112, 9.3.1).
 */
export class ForwardedAttempt implements Sending, ConnectionListener, MultiplexedResponseListener {
  readonly method: string;
  readonly target: Target;
  readonly #forwarding: ForwardedAttemptOwner;
  #connection: UpstreamResponseSource | undefined;
  #number: number;
  #hasLeft = false;
  #isSettled = false;
  #isPassing = false;
  #resends = 0;
  #held: HeldResponse | undefined;

  constructor(forwarding: ForwardedAttemptOwner, target: Target) {
    this.#forwarding = forwarding;
    this.method = forwarding.request.method;
    this.target = target;
    this.#number = target.attempt;
  }

  get mayUpgrade(): boolean {
    return this.#forwarding.request.upgrade !== undefined;
  }

  /**
   * Sends the request over the multiplexed link to the instance if possible, and otherwise over an HTTP
   * connection.
   */
  begin(): void {
    const { instance } = this.target;
    if (takesForwarded(instance) && this.#forwarding.fitsLink) {
      const linked = new MultiplexedRequest(instance, this);
      const request = this.#forwarding.wholeRequest(linked.authority, this.target);
      this.#connection = linked;
      this.#hasLeft = true;
      if (!linked.send(this.#forwarding.calls, request)) this.refused();
    } else {
      this.#connect(false);
    }
  }

  refused(): void {
    this.#hasLeft = false;
    this.#connect(false);
  }

  #connect(isFresh: boolean): void {
    const { pool } = this.#forwarding;
    const { instance } = this.target;
    const connection = (isFresh ? undefined : pool.take(instance)) ?? pool.open(instance);
    this.#connection = connection;
    connection.begin(this);
  }

  /** Aborts the attempt, so that later events are ignored. */
  abort(): void {
    const { isGone } = this.#forwarding;
    if (!this.#isSettled && !isGone) this.#forwarding.attemptFailed(this, 'it did not respond in time');
    this.#isSettled = true;
    this.#dropConnection();
  }

  connected(connection: InstanceConnection): void {
    this.#hasLeft = true;
    this.#forwarding.writeRequest(connection, this.target, this.#number);
  }

  responded(connection: UpstreamResponseSource, bytes: Buffer, from: number, to: number): boolean {
    const { writer } = this.#forwarding.client;
    const { status, head } = connection.reader;

    // An application that refuses an upgrade does not echo the target-service header, so none is required.
    const hasAddressee =
      status < 400 || (this.mayUpgrade && status !== 421) || head.valueOf(addresseeHeader) !== undefined;
    const override = overrideResponse(this.target, status, hasAddressee);
    if (override !== undefined) {
      this.#dropConnection();
      this.#forwarding.attemptFailed(this, override.error.message);
      this.#settle(override);
      return false;
    }

    const verdict = healthVerdictOfStatus(status);
    const isWhole = connection.bodyEnd.hasCome;
    if (verdict === 'ok') {
      this.#isPassing = true;
      const isEvents = !isWhole && head.valueOf('content-type')?.startsWith('text/event-stream') === true;
      if (!isWhole) this.target.committed(isEvents);
      if (isEvents) this.#forwarding.eventsBegin();
      const isTaken = this.#forwarding.passHead(connection, bytes, from, to);
      if (!isTaken) connection.socket.pause();
      return !writer.needsBytes;
    }

    connection.socket.pause();
    this.#held = {
      head: this.#forwarding.headOf(connection),
      bytes: from < to ? [bytes.subarray(from, to)] : [],
    };

    const retryAfterMs = verdict === 'overloaded' ? retryAfterMsOf(head) : undefined;
    this.#forwarding.respondedBadly(this, status);
    this.#settle({ type: 'answered', verdict, status, retryAfterMs });
    return false;
  }

  informed(connection: InstanceConnection): void {
    this.#forwarding.client.writer.interim(connection.reader);
  }

  switched(connection: InstanceConnection, bytes: Buffer): void {
    this.#isPassing = true;
    this.target.committed();
    const { status } = connection.reader;
    this.#forwarding.passSwitch(connection, bytes, () =>
      this.#settle({ type: 'answered', verdict: 'ok', status }),
    );
  }

  body(connection: UpstreamResponseSource, bytes: Buffer): boolean {
    if (!this.#isPassing) {
      this.#held?.bytes.push(bytes);
      return false;
    }
    const { writer } = this.#forwarding.client;
    if (!writer.write(bytes)) connection.socket.pause();
    return !writer.needsBytes;
  }

  ended(): void {
    this.#connection = undefined;
    if (!this.#isPassing) return;
    this.#settle({ type: 'answered', verdict: 'ok', status: this.#forwarding.status });
    this.#forwarding.responseEnded();
  }

  drained(): void {
    this.#forwarding.instanceDrained();
  }

  broken(connection: UpstreamResponseSource, cause: Error): void {
    this.#connection = undefined;
    if (this.#isPassing) {
      this.#forwarding.cutOff();
    } else if (this.#isSettled) {
      if (this.#held !== undefined) this.#held.isTruncated = true;
      return;
    } else if (this.#mayResend(connection)) {
      this.#resends += 1;
      this.#connect(this.#resends > 1);
      return;
    }
    const error = forwardingAttemptError(cause, this.target.instance, this.#hasLeft);
    this.#forwarding.attemptFailed(this, error.message);
    this.#settle({ type: 'failed', error });
  }

  /** Sends the buffered failure response to the client. */
  release(): void {
    const held = this.#held;
    if (held === undefined) return;
    this.#held = undefined;
    if (held.isTruncated) {
      this.#forwarding.cutOff();
      return;
    }
    this.#isPassing = true;
    this.#forwarding.passHeld(held.head, held.bytes, this.#connection);
    this.#connection?.socket.resume();
  }

  /** Discards the buffered failure response. */
  discard(): void {
    this.#held = undefined;
    this.#dropConnection();
  }

  #dropConnection(): void {
    this.#connection?.destroy();
    this.#connection = undefined;
  }

  #settle(outcome: Parameters<Target['settled']>[0]): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.target.settled(outcome);
  }

  #mayResend(connection: UpstreamResponseSource): boolean {
    if (connection.served === 0 || connection.hasResponseBegun || this.#resends >= resendsMax) return false;
    if (!this.#forwarding.isRepeatable) return false;
    const number = this.target.resend();
    if (number === undefined) return false;
    this.#number = number;
    return true;
  }
}

/** Returns the error for a request that cannot be resent, because part of its body was not kept. */
export function bodyNotReplayableError(): HoldfastError {
  const text = 'The request cannot be sent again: its body is too large to keep.';
  return new HoldfastError('unavailable', text, { retryable: false });
}
