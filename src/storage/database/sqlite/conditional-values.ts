/** Lets the check of time comparisons follow CASE and iif, which choose a value as coalesce does. */

const beforeValue = 'select|distinct|where|having|on|case|when|then|else|and|or|not|is|between|as|by';
const caseStartOrEnd = new RegExp(
  String.raw`\bcase\b|\bend\b(?<=[\w)'?§] ?end)(?<!\b(?:${beforeValue}) end)`,
  'g',
);

// In these patterns, ¤ stands for the END of a CASE.
const innermostCase = /\bcase\b((?:(?!\bcase\b|\bi?if ?\()[^¤])*)¤/g;
const caseValue = /\b(?:then|else)\b(.*?)(?=\b(?:when|else)\b|$)/g;

const group = String.raw`\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)`;
const iifCall = new RegExp(String.raw`\bi?if ?\(((?:[^()]|${group})*)\)`, 'g');
const argument = new RegExp(`(?:[^(),]|${group})+`, 'g');

/**
 * Yields the outline, and then the outline with each further level of these expressions written as a
 * coalesce of their values. A condition is lost in that, so each reading must be checked.
 */
export function* readingsOfConditionalValues(outline: string): Iterable<string> {
  let reading = withMarkedCaseEnds(outline);
  for (;;) {
    yield reading.replaceAll('¤', "''");

    const withoutCases = reading.replaceAll(innermostCase, (_, body: string) =>
      coalesceOf([...body.matchAll(caseValue)].map(([, value = '']) => value)),
    );
    const next = withoutCases === reading ? withoutInnermostIifs(reading) : withoutCases;
    if (next === reading) return;
    reading = next;
  }
}

const coalesceOf = (values: readonly string[]): string =>
  `coalesce(${values.map((value) => value.replace(/^ ?\(([^()]*)\) ?$/, '$1')).join(',')})`;

function withoutInnermostIifs(outline: string): string {
  return outline.replaceAll(iifCall, (call, list: string) => {
    const isInnermost = !/\bcase\b|\bi?if ?\(/.test(list);
    if (!isInnermost) return call.replace(list, () => withoutInnermostIifs(list));

    // Conditions and values take turns, and a last argument is the value for any other row.
    const all = list.match(argument) ?? [];
    return coalesceOf(all.filter((_, index) => index % 2 === 1 || index === all.length - 1));
  });
}

/** `end` is a keyword where it follows a value in an open CASE. Anywhere else, it is a name. */
function withMarkedCaseEnds(outline: string): string {
  let openCount = 0;
  return outline.replaceAll(caseStartOrEnd, (word) => {
    if (word === 'case') openCount++;
    if (word === 'case' || openCount === 0) return word;
    openCount--;
    return '¤';
  });
}
