import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement } from '../../../../foundation/std/testing/index.ts';
import {
  parseRecordIdListShorthand,
  parseRecordIdShorthand,
  testNodeIdFromHexDigit,
  versionVectorIncludesAll,
} from '../../testing/records.ts';
import { Claims } from '../data/claims.ts';
import type { RecordId } from '../data/record.ts';
import {
  advanceVersionVector,
  type VersionVector,
  versionVectorEntryOf,
  versionVectorToRecordIds,
} from '../data/vector.ts';
import { advanceCausalToken, compactCausalToken } from './tokens.ts';

describe('advancing a token by a record', () => {
  it('advancing a token keeps the entries that the record does not dominate', () => {
    expect(
      advanceCausalToken(
        new Claims(),
        parseRecordIdListShorthand('a3 b2'),
        parseRecordIdShorthand('c1'),
        [],
      ),
    ).toEqual(parseRecordIdListShorthand('c1 a3 b2'));
  });

  it('advancing a token drops the entries that the record depends on', () => {
    expect(
      advanceCausalToken(
        new Claims(),
        parseRecordIdListShorthand('a3 b2'),
        parseRecordIdShorthand('c1'),
        parseRecordIdListShorthand('a3'),
      ),
    ).toEqual(parseRecordIdListShorthand('c1 b2'));
    expect(
      advanceCausalToken(
        new Claims(),
        parseRecordIdListShorthand('a3'),
        parseRecordIdShorthand('c1'),
        parseRecordIdListShorthand('a2'),
      ),
    ).toEqual(parseRecordIdListShorthand('c1 a3'));
  });

  it("a token drops entries that a record's origin claimed before the record, not after it", () => {
    const claims = new Claims();
    claims.add(parseRecordIdShorthand('c2'), parseRecordIdListShorthand('a3'));
    claims.add(parseRecordIdShorthand('c9'), parseRecordIdListShorthand('b2'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('a3 b2'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('c5 b2'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('a4'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('c5 a4'));
  });

  it('a token replaces an older entry of the same origin and ignores a covered record', () => {
    const claims = new Claims();
    claims.add(parseRecordIdShorthand('a7'), parseRecordIdListShorthand('c5'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('c3'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('c5'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('a8'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('a8'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('a6'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('c5 a6'));
    expect(
      advanceCausalToken(claims, parseRecordIdListShorthand('c5'), parseRecordIdShorthand('c5'), []),
    ).toEqual(parseRecordIdListShorthand('c5'));
    expect(advanceCausalToken(claims, [], parseRecordIdShorthand('c5'), [])).toEqual(
      parseRecordIdListShorthand('c5'),
    );
  });
});

/** A model of what each replica has applied, of all records, and of each record's causal closure. */
class History {
  readonly claims = new Claims();
  /** The causal closure of each record, by origin. */
  readonly #closures = new Map<string, Map<string, number>[]>();
  readonly #applied = new Map<string, Map<string, number>>();
  readonly origins = ['a', 'b', 'c', 'd'].map(testNodeIdFromHexDigit);

  constructor() {
    for (const origin of this.origins) {
      this.#closures.set(origin, []);
      this.#applied.set(origin, new Map());
    }
  }

  appliedAt(origin: string): Map<string, number> {
    return this.#applied.get(origin) as Map<string, number>;
  }

  closure({ origin, sequence }: RecordId): VersionVector {
    return this.#closures.get(origin)?.[sequence - 1] ?? new Map();
  }

  closureOf(token: readonly RecordId[]): VersionVector {
    const all = new Map<string, number>();
    for (const each of token)
      for (const [origin, sequence] of this.closure(each)) advanceVersionVector(all, origin, sequence);
    return all;
  }

  write(origin: string, dependencies: readonly RecordId[]): RecordId {
    const applied = this.appliedAt(origin);
    const made = { origin, sequence: versionVectorEntryOf(applied, origin) + 1 };
    // The closure has all earlier records of the same origin and only the declared dependencies on others.
    const closure = new Map(this.closure({ origin, sequence: made.sequence - 1 }));
    for (const each of dependencies) {
      for (const [other, sequence] of this.closure(each)) advanceVersionVector(closure, other, sequence);
    }
    closure.set(origin, made.sequence);
    this.#closures.get(origin)?.push(closure);
    applied.set(origin, made.sequence);
    return made;
  }

  claim(origin: string): void {
    const all = versionVectorToRecordIds(this.appliedAt(origin)).filter((each) => each.origin !== origin);
    this.claims.add(this.write(origin, all), all);
  }

  /** Delivers the next record of a random origin to a random replica, with all its dependencies. */
  deliver(prng: Prng): void {
    const to = this.appliedAt(pickRandomElement(prng, this.origins));
    const from = pickRandomElement(prng, this.origins);
    const next = { origin: from, sequence: versionVectorEntryOf(to, from) + 1 };
    for (const [origin, sequence] of this.closure(next)) advanceVersionVector(to, origin, sequence);
  }
}

it('an advanced token covers the old token and the record in every causally closed history', () => {
  forEachSeed(150, (prng) => {
    const history = new History();
    let token: readonly RecordId[] = [];
    for (let step = 0; step < 150; step++) {
      const at = pickRandomElement(prng, history.origins);
      const isServed = versionVectorIncludesAll(history.appliedAt(at), token);
      const die = prng.below(10);
      if (die < 2) history.claim(at);
      else if (die < 6 || !isServed) history.deliver(prng);
      else {
        const dependencies = token.filter(({ origin }) => origin !== at);
        const isOwnWrite = prng.chance(0.5);
        const applied = [...history.appliedAt(at)].filter(([, sequence]) => sequence > 0);
        if (!isOwnWrite && applied.length === 0) continue;
        const [origin, most] = isOwnWrite ? [at, 0] : pickRandomElement(prng, applied);
        const seen = isOwnWrite
          ? history.write(at, dependencies)
          : { origin, sequence: 1 + prng.below(most) };
        const next = advanceCausalToken(history.claims, token, seen, isOwnWrite ? dependencies : []);
        const covered = history.closureOf(next);
        expect(versionVectorIncludesAll(covered, token)).toBe(true);
        expect(versionVectorIncludesAll(covered, [seen])).toBe(true);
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
        const at = pickRandomElement(prng, history.origins);
        const die = prng.below(10);
        if (die === 0) history.claim(at);
        else if (die === 1) history.write(at, []);
        else history.deliver(prng);
        history.claims.advanceStable(history.origins);
        const seen = [...history.appliedAt(at)].filter(([, sequence]) => sequence > 0);
        const token = seen.map(([origin, most]) => ({ origin, sequence: 1 + prng.below(most) }));
        const gathered = compactCausalToken(history.claims, at, token);
        expect(versionVectorIncludesAll(history.closureOf(gathered), token)).toBe(true);
        if (gathered === token) continue;
        gathers++;
        expect(gathered.length).toBeLessThan(token.length);
        const named = gathered.filter((each) => !token.includes(each));
        for (const origin of history.origins) {
          expect(versionVectorIncludesAll(history.appliedAt(origin), named)).toBe(true);
        }
      }
    });
    expect(gathers).toBeGreaterThan(100);
  });

  /**
   * Returns the progress tracker after members a and b have each reported applying everything that the other
   * had.
   */
  function settled(): Claims {
    const claims = new Claims();
    claims.add(parseRecordIdShorthand('a5'), parseRecordIdListShorthand('c3 d4'));
    claims.add(parseRecordIdShorthand('a8'), parseRecordIdListShorthand('c6 b1'));
    claims.add(parseRecordIdShorthand('b2'), parseRecordIdListShorthand('a5 c3 d4'));
    claims.add(parseRecordIdShorthand('a9'), parseRecordIdListShorthand('b2'));
    claims.add(parseRecordIdShorthand('b3'), parseRecordIdListShorthand('a9 c6 d4'));
    claims.add(parseRecordIdShorthand('a10'), parseRecordIdListShorthand('b3'));
    claims.advanceStable([testNodeIdFromHexDigit('a'), testNodeIdFromHexDigit('b')]);
    return claims;
  }

  it('gather replaces entries with the earliest claim that dominates them', () => {
    expect(
      compactCausalToken(settled(), testNodeIdFromHexDigit('a'), parseRecordIdListShorthand('c2 d4')),
    ).toEqual(parseRecordIdListShorthand('a5'));
    expect(
      compactCausalToken(settled(), testNodeIdFromHexDigit('a'), parseRecordIdListShorthand('c2 d4 b9')),
    ).toEqual(parseRecordIdListShorthand('a5 b9'));
    expect(
      compactCausalToken(settled(), testNodeIdFromHexDigit('a'), parseRecordIdListShorthand('a7 c2 d4')),
    ).toEqual(parseRecordIdListShorthand('a7'));
    expect(
      compactCausalToken(settled(), testNodeIdFromHexDigit('a'), parseRecordIdListShorthand('a2 c2')),
    ).toEqual(parseRecordIdListShorthand('a5'));
  });

  it('gather returns the token unchanged when the result would be no shorter or not yet stable', () => {
    for (const token of ['c2', 'c2 b9', 'c2 e1', 'c9 d9'].map(parseRecordIdListShorthand)) {
      expect(compactCausalToken(settled(), testNodeIdFromHexDigit('a'), token)).toBe(token);
    }
    const unsettled = new Claims();
    unsettled.add(parseRecordIdShorthand('a5'), parseRecordIdListShorthand('c3 d4'));
    expect(
      compactCausalToken(unsettled, testNodeIdFromHexDigit('a'), parseRecordIdListShorthand('c2 d4')),
    ).toEqual(parseRecordIdListShorthand('c2 d4'));
  });
});
