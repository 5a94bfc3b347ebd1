/** Numbers as spreadsheets of any locale write them: `15.99`, `15,99 €`, `$1,299.00`, `1 000`, `1.00E+03`. */

export type DecimalMark = '.' | ',';

/** A sign such as `US$` or `kr.`, or a code such as `EUR`, in front of the digits. */
const unitInFront = /^(?:[A-Z]{0,2}\p{Sc}|[A-Z]{3}|[Kk]r\.?|zł|Kč)(?=\s*[+\d.,])/u;
/** A sign or a word behind the digits. */
const unitBehind = /(?<=[\d.,]\s*)(?:[A-Z]{0,2}\p{Sc}|\p{L}+\.?)$/u;
const unit = new RegExp(`${unitInFront.source}|${unitBehind.source}`, 'u');

const patterns = {
  '.': /^\+?(\d*|[1-9]\d{0,2}(?:[,\s'’]\d{3})+)(?:\.(\d*))?(E[+-]\d+)?$/,
  ',': /^\+?(\d*|[1-9]\d{0,2}(?:[.\s'’]\d{3})+)(?:,(\d*))?(E[+-]\d+)?$/,
} as const;

/** Replaces full-width digits and signs, decomposed letters, and the dash of a price such as `199,-`. */
function normalized(text: string): string {
  return text
    .normalize('NFC')
    .replace(/[！-～￠-￦]/g, (wide) => wide.normalize('NFKC'))
    .replace(/(?<=\d,)[-–](?!\d)/, '00');
}

/** Returns the unit that is written beside a number, or an empty text. The other functions ignore it. */
export function unitOf(text: string): string {
  return unit.exec(normalized(text))?.[0] ?? '';
}

/** Returns undefined if `text` is not a non-negative number with this decimal mark. */
function numberWith(text: string, mark: DecimalMark): number | undefined {
  const [, whole = '', fraction = '', exponent = ''] =
    patterns[mark].exec(normalized(text).replace(unit, '').trim()) ?? [];
  if (whole === '' && fraction === '') return undefined;
  return Number(`0${whole.replace(/\D/g, '')}.${fraction}0${exponent}`);
}

/** Returns the decimal mark that the unambiguous numbers of a file agree on, if there is one. */
export function decimalMarkOf(texts: readonly string[]): DecimalMark | undefined {
  const [only, other] = (['.', ','] as const).filter((mark) =>
    texts.every(
      (text) => parseLocaleNumberCandidates(text).length === 0 || numberWith(text, mark) !== undefined,
    ),
  );
  return other === undefined ? only : undefined;
}

/** Returns what `text` can mean: nothing, one number, or two, as for `1,000` when `mark` is unknown. */
export function parseLocaleNumberCandidates(text: string, mark?: DecimalMark): number[] {
  const marks: readonly DecimalMark[] = mark === undefined ? ['.', ','] : [mark];
  return [...new Set(marks.flatMap((each) => numberWith(text, each) ?? []))];
}
