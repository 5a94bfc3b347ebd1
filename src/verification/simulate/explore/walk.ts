import type { Prng } from '../../../foundation/std/index.ts';
import { type Call, isSuccess } from '../calls/call.ts';
import { jsonOf } from '../calls/values.ts';
import { type Candidate, gapsOf, movesClock, overlapOf } from './candidate.ts';
import type { Coverage } from './coverage.ts';
import { limits } from './limits.ts';

/** An operation's first use in a walk is the one most likely to make others possible. */
const firstUseBonus = 0.5;
const entersAccount = /sign.?(up|in)|log.?in|register|^POST \S*\/(users|sessions)$/i;

/** A refusal that writes, such as a failed sign-in, is counted apart from the operation's successes. */
const useOf = ({ call, alone }: Candidate): string =>
  `${call.operation.name}${alone.replies.every(isSuccess) ? '' : ' refused'}`;

/** Chooses the generated calls that lead from one state to the next. */
export class Walk {
  readonly #coverage: Coverage;
  readonly #random: Prng;
  readonly #uses = new Map<string, number>();
  #stepsLeft: number;
  #burstLeft = 0;
  readonly #mayBurst: boolean;
  #last: Candidate | undefined;

  constructor(coverage: Coverage, random: Prng, depth: number, mayBurst: boolean) {
    this.#coverage = coverage;
    this.#random = random;
    this.#stepsLeft = depth;
    this.#mayBurst = mayBurst;
  }

  /** The operation that is being repeated to reach a quota, if any. */
  get repeated(): string | undefined {
    return this.#burstLeft > 0 ? this.#last?.call.operation.name : undefined;
  }

  get isOver(): boolean {
    return this.#stepsLeft <= 0;
  }

  /** Returns undefined if no call leads anywhere. */
  choose(candidates: readonly Candidate[]): Call | undefined {
    const useful = candidates.filter((candidate) => this.#leadsOn(candidate));
    if (this.#last !== undefined && this.#burstLeft > 0) return this.#repeat(this.#last, useful);

    this.#stepsLeft -= 1;
    const ranked = useful.map((candidate) => ({ candidate, cost: this.#costOf(candidate) }));
    const chosen = ranked.sort((a, b) => a.cost - b.cost)[0]?.candidate;
    if (chosen === undefined) return undefined;

    this.#uses.set(useOf(chosen), (this.#uses.get(useOf(chosen)) ?? 0) + 1);
    this.#last = chosen;
    const checksFirst = chosen.isWriter && gapsOf(chosen.alone).some(({ kind }) => kind === 'read');
    if (this.#mayBurst && checksFirst && this.#coverage.isNew(`burst ${chosen.behaviour}`))
      this.#burstLeft = limits.burstMax;
    return chosen.call;
  }

  #repeat(last: Candidate, candidates: readonly Candidate[]): Call | undefined {
    const similarity = ({ call }: Candidate): number => overlapOf(call, last.call).length;
    const [next] = candidates
      .filter(({ isWriter }) => isWriter)
      .sort((a, b) => similarity(b) - similarity(a));
    this.#burstLeft -= next === undefined ? limits.burstMax / 3 : 1;
    return next?.call;
  }

  /** A call that writes nothing may still return a token, or ids that no table has. */
  #leadsOn({ call, alone, isWriter }: Candidate): boolean {
    if (isWriter) return !movesClock(call);
    const { name, method } = call.operation;
    const [reply] = alone.replies;
    if (reply === undefined || !isSuccess(reply) || call.operation.isTimer) return false;

    const uses = this.#uses.get(name) ?? 0;
    if (reply.cookies !== undefined) return uses < 2;
    if (method === 'GET' && !/id|code|key|token|sku|\[/i.test(jsonOf(reply.body))) return false;
    if (alone.points.length === 0) return uses < (method === 'GET' ? 1 : 2);
    return method !== 'GET' && reply.body !== undefined && uses < 2;
  }

  /** Prefers the operations that the walk has used least. Puts off those that build nothing, or destroy. */
  #costOf(candidate: Candidate): number {
    const { call, alone } = candidate;
    const { method, isTimer } = call.operation;
    const uses = this.#uses.get(useOf(candidate)) ?? 0;
    const onlyRemoves = Object.keys(alone.added).length === 0 && Object.keys(alone.removed).length > 0;
    const isRefused = !alone.replies.every(isSuccess);
    if (uses === 0 && !isRefused && entersAccount.test(call.operation.name))
      return -this.#random.fraction();

    const penalty = onlyRemoves || isTimer || isRefused ? 1.5 : method === 'GET' ? 2 : 0;
    return Math.min(uses, 1) * firstUseBonus + uses + penalty + 2.5 * this.#random.fraction();
  }
}
