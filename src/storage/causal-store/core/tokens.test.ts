import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../foundation/std/index.ts';
import { forEachSeed, pick } from '../../../foundation/std/testing/index.ts';
import { parseDot, parseDots, testId } from '../testing/records.ts';
import { ReplicaProgressTracker } from './claims.ts';
import type { Dot } from './record.ts';
import { advanceCausalToken, compactCausalToken } from './tokens.ts';
import {
  includesAllRecords,
  raiseSequence,
  recordIdsOf,
  sequenceOf,
  type VersionVector,
} from './vector.ts';

describe('advancing a token by a record', () => {
  it('advancing a token keeps the entries that the record does not dominate', () => {
    expect(
      advanceCausalToken(new ReplicaProgressTracker(), parseDots('a3 b2'), parseDot('c1'), []),
    ).toEqual(parseDots('c1 a3 b2'));
  });

  it('advancing a token drops the entries that the record depends on', () => {
    expect(
      advanceCausalToken(new ReplicaProgressTracker(), parseDots('a3 b2'), parseDot('c1'), parseDots('a3')),
    ).toEqual(parseDots('c1 b2'));
    expect(
      advanceCausalToken(new ReplicaProgressTracker(), parseDots('a3'), parseDot('c1'), parseDots('a2')),
    ).toEqual(parseDots('c1 a3'));
  });

  it("a token drops entries that a record's origin claimed before the record, not after it", () => {
    const claims = new ReplicaProgressTracker();
    claims.add(parseDot('c2'), parseDots('a3'));
    claims.add(parseDot('c9'), parseDots('b2'));
    expect(advanceCausalToken(claims, parseDots('a3 b2'), parseDot('c5'), [])).toEqual(parseDots('c5 b2'));
    expect(advanceCausalToken(claims, parseDots('a4'), parseDot('c5'), [])).toEqual(parseDots('c5 a4'));
  });

  it('a token replaces an older entry of the same origin and ignores a covered record', () => {
    const claims = new ReplicaProgressTracker();
    claims.add(parseDot('a7'), parseDots('c5'));
    expect(advanceCausalToken(claims, parseDots('c3'), parseDot('c5'), [])).toEqual(parseDots('c5'));
    expect(advanceCausalToken(claims, parseDots('a8'), parseDot('c5'), [])).toEqual(parseDots('a8'));
    expect(advanceCausalToken(claims, parseDots('a6'), parseDot('c5'), [])).toEqual(parseDots('c5 a6'));
    expect(advanceCausalToken(claims, parseDots('c5'), parseDot('c5'), [])).toEqual(parseDots('c5'));
    expect(advanceCausalToken(claims, [], parseDot('c5'), [])).toEqual(parseDots('c5'));
  });
});

/** A model of what each replica has applied, of all records, and of each record's causal closure. */
class History {
  readonly claims = new ReplicaProgressTracker();
  /** The causal closure of each record, by origin. */
  readonly #closures = new Map<string, Map<string, number>[]>();
  readonly #applied = new Map<string, Map<string, number>>();
  readonly origins = ['a', 'b', 'c', 'd'].map(testId);

  constructor() {
    for (const origin of this.origins) {
      this.#closures.set(origin, []);
      this.#applied.set(origin, new Map());
    }
  }

  appliedAt(origin: string): Map<string, number> {
    return this.#applied.get(origin) as Map<string, number>;
  }

  closure({ origin, sequence }: Dot): VersionVector {
    return this.#closures.get(origin)?.[sequence - 1] ?? new Map();
  }

  closureOf(token: readonly Dot[]): VersionVector {
    const all = new Map<string, number>();
    for (const each of token)
      for (const [origin, sequence] of this.closure(each)) raiseSequence(all, origin, sequence);
    return all;
  }

  write(origin: string, dependencies: readonly Dot[]): Dot {
    const applied = this.appliedAt(origin);
    const made = { origin, sequence: sequenceOf(applied, origin) + 1 };
    // The closure has all earlier records of the same origin and only the declared dependencies on others.
    const closure = new Map(this.closure({ origin, sequence: made.sequence - 1 }));
    for (const each of dependencies) {
      for (const [other, sequence] of this.closure(each)) raiseSequence(closure, other, sequence);
    }
    closure.set(origin, made.sequence);
    this.#closures.get(origin)?.push(closure);
    applied.set(origin, made.sequence);
    return made;
  }

  claim(origin: string): void {
    const all = recordIdsOf(this.appliedAt(origin)).filter((each) => each.origin !== origin);
    this.claims.add(this.write(origin, all), all);
  }

  /** Delivers the next record of a random origin to a random replica, with all its dependencies. */
  deliver(prng: Prng): void {
    const to = this.appliedAt(pick(prng, this.origins));
    const from = pick(prng, this.origins);
    const next = { origin: from, sequence: sequenceOf(to, from) + 1 };
    for (const [origin, sequence] of this.closure(next)) raiseSequence(to, origin, sequence);
  }
}

it('an advanced token covers the old token and the record in every causally closed history', () => {
  forEachSeed(150, (prng) => {
    const history = new History();
    let token: readonly Dot[] = [];
    for (let step = 0; step < 150; step++) {
      const at = pick(prng, history.origins);
      const isServed = includesAllRecords(history.appliedAt(at), token);
      const die = prng.below(10);
      if (die < 2) history.claim(at);
      else if (die < 6 || !isServed) history.deliver(prng);
      else {
        const dependencies = token.filter(({ origin }) => origin !== at);
        const isOwnWrite = prng.chance(0.5);
        const applied = [...history.appliedAt(at)].filter(([, sequence]) => sequence > 0);
        if (!isOwnWrite && applied.length === 0) continue;
        const [origin, most] = isOwnWrite ? [at, 0] : pick(prng, applied);
        const seen = isOwnWrite
          ? history.write(at, dependencies)
          : { origin, sequence: 1 + prng.below(most) };
        const next = advanceCausalToken(history.claims, token, seen, isOwnWrite ? dependencies : []);
        const covered = history.closureOf(next);
        expect(includesAllRecords(covered, token)).toBe(true);
        expect(includesAllRecords(covered, [seen])).toBe(true);
        expect(next.length).toBeLessThanOrEqual(history.origins.length);
        token = next;
      }
    }
  });
});

describe('compacting a token with gather', () => {
  it('gather shortens a token with equal coverage, adding only entries all replicas have', () => {
    let gathers = 0;
    forEachSeed(50, (prng) => {
      const history = new History();
      for (let step = 0; step < 600; step++) {
        const at = pick(prng, history.origins);
        const die = prng.below(10);
        if (die === 0) history.claim(at);
        else if (die === 1) history.write(at, []);
        else history.deliver(prng);
        history.claims.settle(history.origins);
        const seen = [...history.appliedAt(at)].filter(([, sequence]) => sequence > 0);
        const token = seen.map(([origin, most]) => ({ origin, sequence: 1 + prng.below(most) }));
        const gathered = compactCausalToken(history.claims, at, token);
        expect(includesAllRecords(history.closureOf(gathered), token)).toBe(true);
        if (gathered === token) continue;
        gathers++;
        expect(gathered.length).toBeLessThan(token.length);
        const named = gathered.filter((each) => !token.includes(each));
        for (const origin of history.origins) {
          expect(includesAllRecords(history.appliedAt(origin), named)).toBe(true);
        }
      }
    });
    expect(gathers).toBeGreaterThan(100);
  });

  /** Returns the claims of members a and b after each has claimed everything that the other had. */
  function settled(): ReplicaProgressTracker {
    const claims = new ReplicaProgressTracker();
    claims.add(parseDot('a5'), parseDots('c3 d4'));
    claims.add(parseDot('a8'), parseDots('c6 b1'));
    claims.add(parseDot('b2'), parseDots('a5 c3 d4'));
    claims.add(parseDot('a9'), parseDots('b2'));
    claims.add(parseDot('b3'), parseDots('a9 c6 d4'));
    claims.add(parseDot('a10'), parseDots('b3'));
    claims.settle([testId('a'), testId('b')]);
    return claims;
  }

  it('gather replaces entries with the earliest claim that dominates them', () => {
    expect(compactCausalToken(settled(), testId('a'), parseDots('c2 d4'))).toEqual(parseDots('a5'));
    expect(compactCausalToken(settled(), testId('a'), parseDots('c2 d4 b9'))).toEqual(parseDots('a5 b9'));
    expect(compactCausalToken(settled(), testId('a'), parseDots('a7 c2 d4'))).toEqual(parseDots('a7'));
    expect(compactCausalToken(settled(), testId('a'), parseDots('a2 c2'))).toEqual(parseDots('a5'));
  });

  it('gather returns the token unchanged when the result would be no shorter or not yet stable', () => {
    for (const token of ['c2', 'c2 b9', 'c2 e1', 'c9 d9'].map(parseDots)) {
      expect(compactCausalToken(settled(), testId('a'), token)).toBe(token);
    }
    const unsettled = new ReplicaProgressTracker();
    unsettled.add(parseDot('a5'), parseDots('c3 d4'));
    expect(compactCausalToken(unsettled, testId('a'), parseDots('c2 d4'))).toEqual(parseDots('c2 d4'));
  });
});
