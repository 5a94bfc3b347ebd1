import { looseKeyOf, searchKeyOf } from './people.ts';

/** How well one typed word matches. Lower is better. */
const wordRank = { whole: 0, beginning: 1, elsewhere: 2 } as const;

/** How well a typed text matches a person. In each field, lower is better. */
export interface NameMatch {
  /** The rank of the typed word that matches worst. */
  readonly worst: number;
  readonly sum: number;
  /** The typed words that match only in another spelling. */
  readonly respelledCount: number;
}

/** "Ann Lee-Ray" has the words Ann, Lee-Ray, Lee and Ray. */
const wordsOf = (text: string): string[] => [...text.split(/\s+/), ...text.split(/[\s\p{P}]+/u)];

function rankAmong(keys: readonly string[], typedKey: string): number {
  if (keys.includes(typedKey)) return wordRank.whole;
  return keys.some((key) => key.startsWith(typedKey)) ? wordRank.beginning : wordRank.elsewhere;
}

/** Compares the typed words with those of a person's names and details. */
export function nameMatchOf(typedWords: readonly string[], texts: readonly string[]): NameMatch {
  const words = [...new Set(texts.flatMap(wordsOf))];
  const keys = words.map(searchKeyOf);
  const looseKeys = words.map(looseKeyOf);

  const matches = typedWords.map((word) => {
    const asTyped = rankAmong(keys, searchKeyOf(word));
    const respelled = rankAmong(looseKeys, looseKeyOf(word));
    return { rank: Math.min(asTyped, respelled), isRespelled: respelled < asTyped };
  });
  return {
    worst: Math.max(...matches.map(({ rank }) => rank)),
    sum: matches.reduce((sum, { rank }) => sum + rank, 0),
    respelledCount: matches.filter(({ isRespelled }) => isRespelled).length,
  };
}

/** Sorts whole words first, and then beginnings of words. */
export const compareNameMatches = (one: NameMatch, other: NameMatch): number =>
  one.worst - other.worst || one.sum - other.sum || one.respelledCount - other.respelledCount;
