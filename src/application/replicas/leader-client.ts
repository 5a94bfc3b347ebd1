import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { alignedPeriodMs, type MessageDescription, type Timer } from '../../foundation/host/index.ts';
import {
  checkOptions,
  drive,
  HoldfastError,
  jsonOrUndefined,
  type KnownOptions,
  unreachable,
} from '../../foundation/std/index.ts';
import type { CallResponse, Calls, Instance } from '../../network/calls/index.ts';
import { CallContext, currentContext } from '../../network/calls/serving/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { LeaderCore } from './core/leader.ts';
import type {
  CheckResult,
  LeaderDiscoveryReport,
  LeaderEffect,
  LeaderEvent,
} from './core/leader-events.ts';
import { ReplicaDiscovery } from './discovery.ts';
import { limits } from './limits.ts';

export interface LeaderClientOptions {
  /** Names the replicated service at the start of error messages. */
  readonly label: string;
  /** A linearizable read: the leader responds 200 or 404, and a follower 421. */
  readonly checkPath: string;
  /** The interval between reads of `checkPath`, which detect a leader that hangs. The default is 250. */
  readonly checkMs?: number | undefined;
}

/** A request for the leader. It may be sent more than once, so a POST must carry an idempotency key. */
export interface LeaderRequest {
  readonly method: 'GET' | 'PUT' | 'POST';
  readonly path: string;
  /** As in `calls.request`: with the template of `path`, the request uses a link where one is offered. */
  readonly route?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly json?: unknown;
  /** The timeout for the whole request, including failovers. The default is 10 s. */
  readonly timeoutMs?: number | undefined;
  /** @internal The request in its protocol's words, for the message record. */
  readonly description?: MessageDescription | undefined;
}

interface PendingRequest {
  readonly request: LeaderRequest;
  readonly context: CallContext | undefined;
  readonly deadlineMs: number;
  readonly resolve: (response: CallResponse) => void;
  readonly reject: (error: HoldfastError) => void;
  timer: Timer | undefined;
  /** Aborts the attempt in flight. */
  sending: AbortController | undefined;
  /** Whether a replica may have executed the request without reporting the outcome. */
  mayHaveExecuted: boolean;
  /** Set once a leader has reported a full disk: until when the request waits for another leader. */
  diskFullDeadlineMs: number | undefined;
}

const misdirectedStatus = 421;
const diskFullStatus = 507;

/** The body of a 421 response. */
interface Misdirected {
  readonly leader: { readonly address: string } | null;
  /** The replica lost its leadership after accepting the command, which may still commit. */
  readonly may_have_executed?: boolean;
}

const leaderClientOptions: KnownOptions<LeaderClientOptions> = {
  label: true,
  checkPath: true,
  checkMs: true,
};

/**
 * Sends requests to whichever replica leads, and again to its successor after a failover. A follower responds
 * 421 with `{ leader: { address } | null }`, and a leader whose disk is full 507. A 507 with
 * `{ problem }` fails the request with that text.
 */
export class LeaderClient {
  readonly #options: LeaderClientOptions & Pick<ServiceContext, 'host' | 'log'>;
  readonly #replicas = new ReplicaDiscovery();
  readonly #calls: Calls;
  readonly #step: (event: LeaderEvent<PendingRequest>) => void;
  readonly #headers: Readonly<Record<string, string>>;
  #inFlight = 0;
  #timer: Timer | undefined;

  constructor({ host, log, env, callsBy }: ServiceContext, options: LeaderClientOptions) {
    checkOptions('LeaderClient', options, leaderClientOptions);
    this.#options = { ...options, host, log };
    this.#headers = keyHeaders(env.clusterKey);
    this.#calls = callsBy(this.#replicas);
    const core = new LeaderCore<PendingRequest>({ checkMs: options.checkMs ?? limits.leaderCheckMs });
    this.#step = drive(core, (effect) => this.#run(effect));
  }

  /** Updates the list of replicas. Call it whenever discovery reports a change. */
  setReplicas(instances: readonly Instance[]): void {
    this.#replicas.know(instances);
    this.#step({ type: 'replicas', replicas: this.#replicas.names });
  }

  /**
   * Rejects with `unavailable` if this call did nothing, which says nothing of an earlier call with the same
   * key, and with `deadline_exceeded` if a POST's outcome is unknown.
   */
  request(request: LeaderRequest): Promise<CallResponse> {
    return new Promise((resolve, reject) => {
      if (this.#inFlight >= limits.requestsMax) {
        const text = `${this.#options.label} has too many requests in flight.`;
        throw new HoldfastError('unavailable', text, { retryAfterMs: 1_000 });
      }

      const { clock } = this.#options.host;
      const context = currentContext();
      const ownMs = clock.nowMs() + (request.timeoutMs ?? limits.requestTimeoutMs);
      const deadlineMs = Math.min(ownMs, context?.deadlineMs ?? ownMs);

      const pending: PendingRequest = {
        request,
        context,
        deadlineMs,
        resolve,
        reject,
        timer: undefined,
        sending: undefined,
        mayHaveExecuted: false,
        diskFullDeadlineMs: undefined,
      };
      this.#setTimer(pending, deadlineMs, () => this.#late(pending));

      this.#inFlight += 1;
      this.#step({ type: 'request', request: pending });
    });
  }

  /**
   * Sends a GET to every replica, for data that does not need a leader.
   * @internal
   */
  readFromEach(path: string, timeoutMs: number): Promise<CallResponse>[] {
    const options = { path, headers: this.#headers, timeoutMs };
    return this.#replicas.names.map((replica) => this.#calls.request(replica, options));
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#calls.close();
  }

  #run(effect: LeaderEffect<PendingRequest>): void {
    switch (effect.type) {
      case 'send':
        void this.#send(effect.request, effect.replica);
        return;
      case 'check':
        void this.#check(effect.replica);
        return;
      case 'wake':
        this.#wake(effect.afterMs);
        return;
      case 'report':
        this.#report(effect.report);
        return;
      default:
        unreachable(effect);
    }
  }

  #wake(afterMs: number): void {
    const { clock } = this.#options.host;
    this.#timer?.cancel();
    this.#timer = clock.setTimer(alignedPeriodMs(clock, afterMs), () => this.#step({ type: 'woken' }));
  }

  async #send(pending: PendingRequest, replica: string): Promise<void> {
    const { request, context, deadlineMs } = pending;
    if (pending.sending !== undefined) {
      pending.sending.abort();
      pending.mayHaveExecuted = true;
    }

    const sending = new AbortController();
    pending.sending = sending;
    const { signal } = sending;

    const { method, path, route, json, description } = request;
    const headers = { ...this.#headers, ...request.headers };
    const timeoutMs = Math.max(1, deadlineMs - this.#options.host.clock.nowMs());
    const options = {
      method,
      path,
      route,
      json,
      headers,
      timeoutMs,
      signal,
      context,
      description,
      idempotent: true,
    };
    const response = await this.#calls.request(replica, options).catch(failureOf);
    if (signal.aborted) return;

    pending.sending = undefined;
    if (response instanceof HoldfastError) this.#failed(pending, replica, response);
    else if (response.status === diskFullStatus) this.#full(pending, replica, response);
    else if (response.status === misdirectedStatus)
      this.#misdirected(pending, replica, response.json() as Misdirected);
    else this.#settle(pending, () => pending.resolve(response));
  }

  #misdirected(
    pending: PendingRequest,
    replica: string,
    { leader, may_have_executed = false }: Misdirected,
  ): void {
    pending.mayHaveExecuted ||= may_have_executed;
    const hint = leader === null ? undefined : this.#replicas.nameAt(leader.address);
    this.#step({ type: 'turned-away', request: pending, replica, hint });
  }

  /** Another leader would have the same `problem`, so a request that gets one fails at once. */
  #full(pending: PendingRequest, replica: string, response: CallResponse): void {
    const { problem } = (jsonOrUndefined(response.text()) ?? {}) as { readonly problem?: unknown };
    if (typeof problem !== 'string') {
      this.#diskFull(pending, replica);
      return;
    }

    const { label } = this.#options;
    const error = pending.mayHaveExecuted
      ? new HoldfastError('deadline_exceeded', `${label} ${unknown} ${problem}`)
      : new HoldfastError('unavailable', `${label} ${logFull} ${problem}`, { mayHaveExecuted: false });
    this.#settle(pending, () => pending.reject(error));
  }

  /** A leader with a full disk soon transfers its leadership, if another replica has free space. */
  #diskFull(pending: PendingRequest, replica: string): void {
    const nowMs = this.#options.host.clock.nowMs();
    if (pending.diskFullDeadlineMs === undefined) {
      // No attempt starts shortly before the deadline, which would interrupt it with an unknown outcome.
      const lastAttemptMs = pending.deadlineMs - limits.diskFullRetryMsMin;
      pending.diskFullDeadlineMs = Math.min(nowMs + limits.diskFullWaitMs, lastAttemptMs);
      this.#setTimer(pending, pending.diskFullDeadlineMs, () => this.#endDiskFullWait(pending));
    }

    if (nowMs >= pending.diskFullDeadlineMs) this.#late(pending);
    else this.#step({ type: 'turned-away', request: pending, replica });
  }

  /** An attempt in flight may still report its outcome, until the request's own deadline. */
  #endDiskFullWait(pending: PendingRequest): void {
    if (pending.sending === undefined) this.#late(pending);
    else this.#setTimer(pending, pending.deadlineMs, () => this.#late(pending));
  }

  #setTimer(pending: PendingRequest, atMs: number, onTime: () => void): void {
    const { clock } = this.#options.host;
    pending.timer?.cancel();
    pending.timer = clock.setTimer(Math.max(0, atMs - clock.nowMs()), onTime);
  }

  #failed(pending: PendingRequest, replica: string, error: HoldfastError): void {
    pending.mayHaveExecuted ||= error.mayHaveExecuted;

    if (error.code === 'deadline_exceeded') {
      this.#late(pending);
    } else if (error.retryable) {
      this.#step({ type: 'turned-away', request: pending, replica });
    } else {
      // The request fails at once, because any other replica would reject it for the same reason.
      this.#settle(pending, () => pending.reject(error));
    }
  }

  #late(pending: PendingRequest): void {
    pending.mayHaveExecuted ||= pending.sending !== undefined;
    const error = this.#timeoutErrorOf(pending);
    this.#settle(pending, () => pending.reject(error));
  }

  #timeoutErrorOf(pending: PendingRequest): HoldfastError {
    const { label } = this.#options;
    const isOutcomeUnknown = pending.mayHaveExecuted && pending.request.method === 'POST';
    if (isOutcomeUnknown) return new HoldfastError('deadline_exceeded', `${label} ${unknown}`);

    const isDiskFull = pending.diskFullDeadlineMs !== undefined;
    return new HoldfastError('unavailable', `${label} ${isDiskFull ? diskFull : noLeader}`, {
      mayHaveExecuted: false,
      retryAfterMs: isDiskFull ? 5_000 : 1_000,
    });
  }

  #settle(pending: PendingRequest, settle: () => void): void {
    if (pending.timer === undefined) return;

    pending.timer.cancel();
    pending.timer = undefined;
    pending.sending?.abort();

    this.#inFlight -= 1;
    this.#step({ type: 'settled', request: pending });
    settle();
  }

  async #check(replica: string): Promise<void> {
    const context = new CallContext({ random: this.#options.host.random });
    const timeoutMs = limits.checkTimeoutMs;
    const description = { label: 'who leads?', text: 'asks {to} who leads', isRoutine: true };
    const options = {
      path: this.#options.checkPath,
      headers: this.#headers,
      timeoutMs,
      context,
      description,
    };
    const result = await this.#calls.request(replica, options).then(resultOf, resultOfError);
    this.#step({ type: 'checked', replica, result });
  }

  #report({ type, replica: instance }: LeaderDiscoveryReport): void {
    this.#options.log.info(type === 'found' ? 'leader found' : 'leader lost', {
      instance,
    });
  }
}

const noLeader = 'has no leader right now: nothing was done. Try again in a moment.';
const diskFull = 'has a full disk: nothing was done. Free some space, or try again later.';
const logFull = 'has a full log: nothing was done.';
const unknown =
  'did not report the outcome in time. Retry with the same Idempotency-Key: it never takes effect twice.';

function failureOf(error: unknown): HoldfastError {
  if (error instanceof HoldfastError) return error;
  throw error;
}

function resultOf({ status }: CallResponse): CheckResult {
  if (status === misdirectedStatus) return 'follows';
  return status === 200 || status === 404 ? 'leads' : 'silent';
}

function resultOfError(error: HoldfastError): CheckResult {
  return error.code === 'deadline_exceeded' ? 'silent' : 'gone';
}
