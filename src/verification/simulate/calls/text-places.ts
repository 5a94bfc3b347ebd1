// Finds a value in a text, such as a page or a header, and what another rendering of that text has in its
// place. A place is described by the words around it, so the text may be in any format.

/** One occurrence of a value in a text. */
export interface TextPlace {
  readonly text: string;
  readonly start: number;
  readonly end: number;
  decode(spelled: string): string;
}

const placesMax = 20;
const contextLength = 60;
/** How many words before and after a place must match. The next pair is tried if nothing does. */
const contextSizes = [
  [3, 1],
  [2, 0],
] as const;

const entities: Readonly<Record<string, string>> = { amp: '&', quot: '"', apos: "'", lt: '<', gt: '>' };

/** Decodes the character references that template engines write. */
export const unescapeHtml = (text: string): string =>
  text.replaceAll(/&(?:#(x[\da-f]{1,4}|\d{1,5})|(amp|quot|apos|lt|gt));/gi, (all, code, name) =>
    code ? String.fromCodePoint(Number(`0${code}`)) : (entities[name] ?? all),
  );

const decodePercent = (text: string): string => new URLSearchParams(`=${text}`).get('') ?? text;

/** Returns where a value stands as a whole: 57 is in `/cards/57` and `card-57`, but not in `1.57`. */
export function placesOf(value: string, text: string): TextPlace[] {
  const places: TextPlace[] = [];
  if (text.length <= value.length) return places;

  for (const spelled of new Set([value, encodeURIComponent(value.toWellFormed())])) {
    let start = text.indexOf(spelled);
    while (start >= 0 && places.length < placesMax) {
      const end = start + spelled.length;
      const before = text.slice(Math.max(0, start - 2), start);
      const isPart =
        /([a-z\d%]|\d[.:-])$/i.test(before) || /^([a-z\d]|[.:-]\d)/i.test(text.slice(end, end + 2));
      const decode = (other: string): string =>
        other.includes('%') && !value.includes('%') ? decodePercent(other) : other;

      if (!isPart) places.push({ text, start, end, decode });
      start = text.indexOf(spelled, end);
    }
  }
  return places;
}

export const textBefore = ({ text, start }: Pick<TextPlace, 'text' | 'start'>): string =>
  text.slice(Math.max(0, start - contextLength), start);

/** A word with a digit may be another id, so any word matches it. */
const patternOf = (context: string): string =>
  context
    .split(/[\w-]*\d[\w-]*/)
    .map(RegExp.escape)
    .join('[\\w-]{1,200}');

function matcherOf(place: TextPlace, wordsBefore: number, wordsAfter: number): RegExp {
  const { text, start, end } = place;
  const before = textBefore(place)
    .split(/(?<![\w-])(?=[\w-])/)
    .slice(-wordsBefore)
    .join('');
  const rest = text.slice(end, end + contextLength);
  const after = wordsAfter === 0 ? rest.slice(0, 1) : (/^\W*[\w-]*/.exec(rest)?.[0] ?? '');

  const isPathSegment = before.endsWith('/') && !text.slice(start, end).includes('/');
  const characters = `[^\\s"'<>\\\\&?${isPathSegment ? '/' : ''}]`;
  return new RegExp(
    `(?<=${patternOf(before) || '^'})${characters}{1,4096}?(?=${patternOf(after) || '$'})`,
    'g',
  );
}

/** Returns what `other` has at a place. If a list has become shorter, its last item is taken. */
export function valueAtPlace(place: TextPlace, other: string): string | undefined {
  const recorded = place.text.slice(place.start, place.end);

  for (const [wordsBefore, wordsAfter] of contextSizes) {
    const matcher = matcherOf(place, wordsBefore, wordsAfter);
    const own: string[] = place.text.match(matcher) ?? [];
    const others: string[] = other.match(matcher) ?? [];
    if (!own.includes(recorded)) continue;
    if (others.includes(recorded)) return place.decode(recorded);

    // What both texts have, such as `/cards/new` beside `/cards/57`, is not the counterpart.
    const gone = [...new Set(own)].filter((each) => !others.includes(each));
    const added = [...new Set(others)].filter((each) => !own.includes(each));
    const found =
      added[gone.indexOf(recorded)] ?? added.at(-1) ?? others.findLast((each) => /\d/.test(each));
    if (found !== undefined) return place.decode(found);
  }
  return undefined;
}

/** Pairs the tokens of two texts that differ in nothing else, such as two renderings of a form. */
export function differingTokensOf(one: string, other: string): [string, string][] {
  // A slash separates the segments of a path, but belongs to a token in Base64.
  return [/([\w-]{8,})/, /([\w+/.-]{16,}=*)/].flatMap((token) => {
    const own = one.split(token);
    const others = other.split(token);
    if (own.length !== others.length) return [];

    return own.flatMap((part, index): [string, string][] => {
      const counterpart = others[index] ?? part;
      const isToken = index % 2 === 1 && /\d|.[A-Z]/.test(part) && part.length === counterpart.length;
      return isToken && !other.includes(part) ? [[part, counterpart]] : [];
    });
  });
}
