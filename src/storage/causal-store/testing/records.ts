import type { Prng } from '../../../foundation/std/index.ts';
import {
  pickRandomElement,
  randomId,
  randomNumber,
  randomText,
} from '../../../foundation/std/testing/index.ts';
import type {
  Claim,
  EncodedRecord,
  MemberChange,
  Opening,
  RecordId,
  StoreRecord,
  Write,
  WriteVersion,
} from '../core/data/record.ts';
import { type VersionVector, versionVectorIncludesRecord } from '../core/data/vector.ts';
import { encodeCausalRecord } from '../wire.ts';

/** Returns the incarnation id or node id that a single hexadecimal digit abbreviates in tests. */
export function testNodeIdFromHexDigit(letter: string): string {
  return letter.repeat(16);
}

/** Parses text such as `a1 b2` into record ids. */
export function parseRecordIdListShorthand(text: string): RecordId[] {
  return text
    .split(' ')
    .filter((word) => word !== '')
    .map(parseRecordIdShorthand);
}

export function parseRecordIdShorthand(word: string): RecordId {
  return { origin: testNodeIdFromHexDigit(word.slice(0, 1)), sequence: Number(word.slice(1)) };
}

/** Parses text such as `a1 b2` into a vector. */
export function parseVersionVector(text: string): Map<string, number> {
  return new Map(parseRecordIdListShorthand(text).map(({ origin, sequence }) => [origin, sequence]));
}

type Rest<R extends StoreRecord> = Partial<Omit<R, 'kind' | 'origin' | 'sequence' | 'dependencies'>> & {
  /** The record's dependencies, such as `a1 b2`. */
  readonly after?: string;
};

/**
 * Returns a write with a record id such as `a1`. The key defaults to `k` and the timestamp to the sequence.
 */
export function testWriteRecord(word: string, { after = '', ...rest }: Rest<Write> = {}): Write {
  return {
    ...head(word, after),
    kind: 'write',
    key: 'k',
    value: JSON.stringify(word),
    first: undefined,
    ...rest,
  };
}

export function claimRecord(word: string, after: string, isEcho = false): Claim {
  return { ...head(word, after), kind: 'claim', isEcho };
}

export function openingRecord(word: string, { after = '', ...rest }: Rest<Opening> = {}): Opening {
  const { origin } = parseRecordIdShorthand(word);
  return {
    ...head(word, after),
    kind: 'opening',
    node: origin,
    start: 1,
    address: `${word.slice(0, 1)}:1`,
    leaves: undefined,
    abandons: [],
    vouches: [],
    handsIn: 0,
    ...rest,
  };
}

export function memberChangeRecord(
  word: string,
  change: Pick<MemberChange, 'address' | 'present'> & Rest<MemberChange>,
): MemberChange {
  const { after = '', ...rest } = change;
  return { ...head(word, after), kind: 'member', who: undefined, rebinds: false, ...rest };
}

export function toEncodedRecord(record: StoreRecord): EncodedRecord {
  return { record, bytes: encodeCausalRecord(record) };
}

function head(word: string, after: string) {
  const { origin, sequence } = parseRecordIdShorthand(word);
  return { group: 0, origin, sequence, stamp: sequence, dependencies: parseRecordIdListShorthand(after) };
}

/** Returns a random valid record. */
export function randomCausalRecord(prng: Prng): StoreRecord {
  const { origin, sequence } = randomRecordId(prng);
  const base = {
    group: pickRandomElement(prng, [0, 1, 300]),
    origin,
    sequence,
    stamp: randomNumber(prng),
    dependencies: Array.from({ length: prng.below(4) }, () => randomRecordId(prng)),
  };
  switch (prng.below(4)) {
    case 0:
      return {
        ...base,
        kind: 'write',
        key: randomText(prng),
        value: prng.chance(0.5) ? randomText(prng) : undefined,
        first: prng.chance(0.5) ? randomVersion(prng, base.stamp) : undefined,
      };
    case 1:
      return { ...base, kind: 'claim', isEcho: prng.chance(0.5) };
    case 2:
      return {
        ...base,
        kind: 'opening',
        node: randomId(prng),
        start: randomNumber(prng),
        address: randomAddress(prng),
        leaves: prng.chance(0.5) ? randomAddress(prng) : undefined,
        abandons: Array.from({ length: prng.below(3) }, () => randomId(prng)),
        vouches: Array.from({ length: prng.below(3) }, () => randomRecordId(prng)),
        handsIn: prng.below(1000),
      };
    default: {
      const present = prng.chance(0.5);
      const who = prng.chance(0.5) ? randomId(prng) : undefined;
      const rebinds = present && who !== undefined && prng.chance(0.5);
      return { ...base, kind: 'member', address: randomAddress(prng), present, who, rebinds };
    }
  }
}

function randomAddress(prng: Prng): string {
  return `r${prng.below(10)}:${1 + prng.below(65_535)}`;
}

export function randomRecordId(prng: Prng): RecordId {
  return { origin: randomId(prng), sequence: 1 + randomNumber(prng, 2 ** 40) };
}

function randomVersion(prng: Prng, stampMax: number): WriteVersion {
  return { stamp: prng.below(2) * Math.floor(stampMax / 2), ...randomRecordId(prng) };
}

export function versionVectorIncludesAll(vector: VersionVector, dots: Iterable<RecordId>): boolean {
  return [...dots].every((dot) => versionVectorIncludesRecord(vector, dot));
}
