import type { Host, Timer } from 'holdfast/host';
import { drive, unreachable } from 'holdfast/std';
import type { CheckResult, LeaderEffect, LeaderEvent } from '../../../src/application/replicas/index.ts';
import { LeaderCore, replicaLimits } from '../../../src/application/replicas/index.ts';
import { type SimulatedRequestOutcome, sendSimulatedRequest } from './exchange.ts';
import { type OrderReply, type OrderServiceRequest, orderServicePort } from './replica.ts';

export type OrderOutcome =
  | Exclude<OrderReply['answer'], { kind: 'elsewhere' }>
  /** No replica responded in time. */
  | { readonly kind: 'unserved'; readonly mayHaveArrived: boolean };

interface Waiting {
  readonly question: OrderServiceRequest;
  readonly untilMs: number;
  readonly done: (outcome: OrderOutcome) => void;
  timer: Timer | undefined;
  /** Aborts the request in flight. Each attempt sets a new one. */
  leave: (() => void) | undefined;
  /** A replica may have received the request without reporting its outcome. */
  isOpen: boolean;
}

export interface SimulatedOrderClientOptions {
  readonly host: Host;
  /** The replicas in order of preference. */
  readonly replicas: readonly string[];
  readonly checkMs: number;
}

/** A front end's client of the leader, like `systems/toystore/front-end/orders.ts` without HTTP. */
export class SimulatedOrderClient {
  readonly #host: Host;
  readonly #step: (event: LeaderEvent<Waiting>) => void;
  #timer: Timer | undefined;

  constructor({ host, replicas, checkMs }: SimulatedOrderClientOptions) {
    this.#host = host;
    this.#step = drive(new LeaderCore<Waiting>({ checkMs }), (effect) => this.#run(effect));
    this.#step({ type: 'replicas', replicas });
  }

  /** `done` is called once, later. */
  ask(question: OrderServiceRequest, patienceMs: number, done: (outcome: OrderOutcome) => void): void {
    const { clock } = this.#host;
    const untilMs = clock.nowMs() + patienceMs;
    const waiting: Waiting = { question, untilMs, done, timer: undefined, leave: undefined, isOpen: false };
    waiting.timer = clock.setTimer(patienceMs, () => {
      const mayHaveArrived = waiting.isOpen || waiting.leave !== undefined;
      this.#settle(waiting, { kind: 'unserved', mayHaveArrived });
    });
    this.#step({ type: 'request', request: waiting });
  }

  #run(effect: LeaderEffect<Waiting>): void {
    switch (effect.type) {
      case 'send':
        this.#send(effect.request, effect.replica);
        return;
      case 'check':
        this.#check(effect.replica);
        return;
      case 'wake':
        this.#timer?.cancel();
        this.#timer = this.#host.clock.setTimer(effect.afterMs, () => this.#step({ type: 'woken' }));
        return;
      case 'report':
        return;
      default:
        unreachable(effect);
    }
  }

  #send(waiting: Waiting, replica: string): void {
    if (waiting.leave !== undefined) {
      waiting.leave();
      waiting.isOpen = true;
    }
    const timeoutMs = Math.max(1, waiting.untilMs - this.#host.clock.nowMs());
    const { question } = waiting;
    const sent =
      question.kind === 'order' ? { ...question, wish: { ...question.wish, timeoutMs } } : question;
    waiting.leave = this.#ask(replica, sent, (reply) => {
      waiting.leave = undefined;
      if (reply.kind === 'broken') {
        waiting.isOpen ||= reply.mayHaveArrived;
        this.#step({ type: 'turned-away', request: waiting, replica });
        return;
      }
      const { answer, leader } = reply.answer;
      if (answer.kind === 'elsewhere') {
        waiting.isOpen ||= 'mayHaveExecuted' in answer && answer.mayHaveExecuted === true;
        this.#step({ type: 'turned-away', request: waiting, replica, hint: leader });
      } else this.#settle(waiting, answer);
    });
  }

  #settle(waiting: Waiting, outcome: OrderOutcome): void {
    waiting.timer?.cancel();
    waiting.leave?.();
    this.#step({ type: 'settled', request: waiting });
    waiting.done(outcome);
  }

  /**
   * Checks leadership by reading an order. Only a leader can serve that linearizable read, whether or not the
   * order exists.
   */
  #check(replica: string): void {
    const end = (result: CheckResult): void => {
      timer.cancel();
      leave();
      this.#step({ type: 'checked', replica, result });
    };
    const timer = this.#host.clock.setTimer(replicaLimits.checkTimeoutMs, () => end('silent'));
    const leave = this.#ask(replica, { kind: 'find', number: 0 }, (reply) => {
      if (reply.kind === 'broken') end('gone');
      else end(resultOf(reply.answer));
    });
  }

  #ask(
    replica: string,
    question: OrderServiceRequest,
    done: (reply: SimulatedRequestOutcome<OrderReply>) => void,
  ): () => void {
    return sendSimulatedRequest(this.#host, { host: replica, port: orderServicePort }, question, done);
  }
}

function resultOf({ answer }: OrderReply): CheckResult {
  if (answer.kind === 'elsewhere') return 'follows';
  return answer.kind === 'found' || answer.kind === 'unknown' ? 'leads' : 'silent';
}
