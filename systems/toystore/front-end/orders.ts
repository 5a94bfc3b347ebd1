import { type Answer, CallContext, type Calls, currentContext } from 'holdfast/calls';
import type { Host, Timer } from 'holdfast/host';
import type { ServiceContext } from 'holdfast/service';
import { drive, HoldfastError, keyHeader, unreachable } from 'holdfast/std';
import type { Logger } from 'holdfast/telemetry';
import { LeaderCore } from './core/leader.ts';
import type { CheckResult, LeaderEffect, LeaderEvent, LeaderReport } from './core/leader-events.ts';
import { limits } from './limits.ts';
import { orderService, type Places } from './places.ts';
import { Replicas } from './replicas.ts';

export interface OrdersOptions {
  readonly host: Host;
  readonly places: Places;
  readonly clusterKey: string | undefined;
  readonly leaderCheckMs: number;
  readonly log: Logger;
  readonly callsBy: ServiceContext['callsBy'];
}

/** What only the leader can answer. Sent twice it does no more than once. */
export interface OrderRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly json?: unknown;
  /** How long its caller waits for an answer, failovers included. */
  readonly patienceMs: number;
}

/** A request and whoever waits for its answer. */
interface Waiting {
  readonly request: OrderRequest;
  readonly context: CallContext | undefined;
  readonly deadlineMs: number;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: HoldfastError) => void;
  timer: Timer | undefined;
  /** Gives up what is under way; another one for each sending. */
  sending: AbortController | undefined;
  /** A replica may have got it and not said what became of it. */
  isOpen: boolean;
  /** The disk of the replica that led was full: until when another leader is waited for. */
  roomDeadlineMs: number | undefined;
}

/** What a replica answers that does not lead, or not any more. */
interface Misdirected {
  readonly leader: { readonly address: string } | null;
  /** It had begun with the purchase, and that may be made although nobody asks again. */
  readonly may_have_executed?: boolean;
}

/** The order service as the front end sees it: one that answers, whichever of its replicas leads. */
export class Orders {
  readonly #options: OrdersOptions;
  readonly #replicas = new Replicas();
  /** Each replica is called by its own name: only one of them leads. */
  readonly #calls: Calls;
  readonly #step: (event: LeaderEvent<Waiting>) => void;
  readonly #headers: Readonly<Record<string, string>>;
  #underWay = 0;
  #timer: Timer | undefined;

  constructor(options: OrdersOptions) {
    this.#options = options;
    const { places, clusterKey, leaderCheckMs, callsBy } = options;
    this.#headers = clusterKey === undefined ? {} : { [keyHeader]: clusterKey };
    this.#calls = callsBy(this.#replicas);
    const core = new LeaderCore<Waiting>({ checkMs: leaderCheckMs });
    this.#step = drive(core, (effect) => this.#run(effect));
    places.watch(orderService, (instances) => {
      this.#replicas.know(instances);
      this.#step({ type: 'replicas', replicas: this.#replicas.names });
    });
  }

  /** Rejects with `unavailable` when nobody has served it in time, so that nothing was done. */
  ask(request: OrderRequest): Promise<Answer> {
    if (this.#underWay >= limits.ordersMax) {
      throw new HoldfastError('unavailable', 'Too many orders are under way.', { retryAfterMs: 1_000 });
    }
    return new Promise((resolve, reject) => {
      const { clock } = this.#options.host;
      const context = currentContext();
      const ownMs = clock.nowMs() + request.patienceMs;
      const deadlineMs = Math.min(ownMs, context?.deadlineMs ?? ownMs);
      const waiting: Waiting = {
        ...{ request, context, deadlineMs, resolve, reject },
        ...{ timer: undefined, sending: undefined, isOpen: false, roomDeadlineMs: undefined },
      };
      waiting.timer = clock.setTimer(deadlineMs - clock.nowMs(), () => this.#late(waiting));
      this.#underWay += 1;
      this.#step({ type: 'request', request: waiting });
    });
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#calls.close();
  }

  #run(effect: LeaderEffect<Waiting>): void {
    switch (effect.type) {
      case 'send':
        void this.#send(effect.request, effect.replica);
        return;
      case 'check':
        void this.#check(effect.replica);
        return;
      case 'wake':
        this.#timer?.cancel();
        this.#timer = this.#options.host.clock.setTimer(effect.afterMs, () =>
          this.#step({ type: 'woken' }),
        );
        return;
      case 'report':
        this.#report(effect.report);
        return;
      default:
        unreachable(effect);
    }
  }

  async #send(waiting: Waiting, replica: string): Promise<void> {
    const { request, context, deadlineMs } = waiting;
    if (waiting.sending !== undefined) {
      waiting.sending.abort();
      waiting.isOpen = true;
    }
    const sending = new AbortController();
    waiting.sending = sending;
    const { signal } = sending;
    const { method, path, json } = request;
    const headers = { ...this.#headers, ...request.headers };
    const timeoutMs = Math.max(1, deadlineMs - this.#options.host.clock.nowMs());
    const options = { method, path, json, headers, timeoutMs, signal, context, idempotent: true };
    const answer = await this.#calls.request(replica, options).catch(failureOf);
    if (signal.aborted) return;
    waiting.sending = undefined;
    if (answer instanceof HoldfastError) this.#failed(waiting, replica, answer);
    else if (answer.status === 507) this.#diskFull(waiting, replica);
    else if (answer.status !== 421) this.#settle(waiting, () => waiting.resolve(answer));
    else this.#misdirected(waiting, replica, answer.json() as Misdirected);
  }

  #misdirected(
    waiting: Waiting,
    replica: string,
    { leader, may_have_executed = false }: Misdirected,
  ): void {
    waiting.isOpen ||= may_have_executed;
    const hint = leader === null ? undefined : this.#replicas.nameAt(leader.address);
    this.#step({ type: 'turned-away', request: waiting, replica, hint });
  }

  /** It hands the lead over soon, if another replica has room: that is waited for, but not for long. */
  #diskFull(waiting: Waiting, replica: string): void {
    const { clock } = this.#options.host;
    const nowMs = clock.nowMs();
    if (waiting.roomDeadlineMs === undefined) {
      waiting.roomDeadlineMs = Math.min(nowMs + limits.diskFullWaitMs, waiting.deadlineMs);
      waiting.timer?.cancel();
      waiting.timer = clock.setTimer(waiting.roomDeadlineMs - nowMs, () => this.#late(waiting));
    }
    // A sending that the deadline cuts off would turn "nothing was bought" into "nobody knows".
    if (waiting.roomDeadlineMs - nowMs < limits.diskFullRetryMsMin) this.#late(waiting);
    else this.#step({ type: 'turned-away', request: waiting, replica });
  }

  #failed(waiting: Waiting, replica: string, error: HoldfastError): void {
    waiting.isOpen ||= error.mayHaveExecuted;
    if (error.code === 'deadline_exceeded') this.#late(waiting);
    // No other replica would take it either.
    else if (!error.retryable) this.#settle(waiting, () => waiting.reject(error));
    else this.#step({ type: 'turned-away', request: waiting, replica });
  }

  #late(waiting: Waiting): void {
    waiting.isOpen ||= waiting.sending !== undefined;
    const isUnknown = waiting.isOpen && waiting.request.method === 'POST';
    const isDiskFull = waiting.roomDeadlineMs !== undefined;
    const error = isUnknown
      ? new HoldfastError('deadline_exceeded', unknown)
      : new HoldfastError('unavailable', isDiskFull ? diskFull : nobodyLeads, {
          mayHaveExecuted: false,
          retryAfterMs: isDiskFull ? 5_000 : 1_000,
        });
    this.#settle(waiting, () => waiting.reject(error));
  }

  #settle(waiting: Waiting, settle: () => void): void {
    if (waiting.timer === undefined) return;
    waiting.timer.cancel();
    waiting.timer = undefined;
    waiting.sending?.abort();
    this.#underWay -= 1;
    this.#step({ type: 'settled', request: waiting });
    settle();
  }

  /** A leader alone can answer a linearizable read, whether or not there is such an order. */
  async #check(replica: string): Promise<void> {
    const context = new CallContext({ random: this.#options.host.random });
    const timeoutMs = limits.checkTimeoutMs;
    const options = { path: '/orders/0', headers: this.#headers, timeoutMs, context };
    const result = await this.#calls.request(replica, options).then(resultOf, resultOfError);
    this.#step({ type: 'checked', replica, result });
  }

  #report({ type, replica: instance }: LeaderReport): void {
    this.#options.log.info(type === 'found' ? 'orders go to' : 'orders wait for a leader after', {
      instance,
    });
  }
}

const nobodyLeads = 'The order service has no leader right now: nothing was done. Try again in a moment.';
const diskFull =
  'The disk of the order service is full: nothing was bought. Make room, or try again later.';
const unknown =
  'The order service did not say in time whether the order was placed. Ask again with the same ' +
  'Idempotency-Key: it is never placed twice.';

function failureOf(error: unknown): HoldfastError {
  if (error instanceof HoldfastError) return error;
  throw error;
}

function resultOf({ status }: Answer): CheckResult {
  if (status === 421) return 'follows';
  return status === 200 || status === 404 ? 'leads' : 'silent';
}

function resultOfError(error: HoldfastError): CheckResult {
  return error.code === 'deadline_exceeded' ? 'silent' : 'gone';
}
