import { useState } from 'react';
import { FormField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { describeRanges, rangesIn, rangesText } from './typed-ranges.ts';

/** Says how the text is understood while it is typed, and then rewrites it in that form. */
export function DayField({
  label,
  name,
  initial = '',
}: {
  readonly label: string;
  readonly name: string;
  readonly initial: string | undefined;
}) {
  const [text, setText] = useState(initial);
  const ranges = rangesIn(text);
  const isValid = Array.isArray(ranges);
  // An empty field means closed, and shows that word in the page's language.
  const change = (typed: string): void =>
    setText(typed.trim().toLowerCase() === t('Closed').toLowerCase() ? '' : typed);

  return (
    <FormField
      label={label}
      name={name}
      required={false}
      placeholder={t('Closed')}
      value={text}
      hint={isValid ? describeRanges(ranges) || t('Closed') : t('Not understood yet')}
      onChange={({ target }) => change(target.value)}
      onBlur={() => isValid && setText(rangesText(ranges))}
    />
  );
}
