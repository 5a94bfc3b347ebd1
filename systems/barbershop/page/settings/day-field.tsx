import { useState } from 'react';
import { FormField } from '../form.tsx';
import { t } from '../language.ts';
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
  const isValid = typeof ranges !== 'string';
  return (
    <FormField
      label={label}
      name={name}
      required={false}
      placeholder={t('Closed')}
      value={text}
      hint={isValid ? describeRanges(ranges) || t('Closed') : t('Not understood yet')}
      onChange={({ target }) => setText(target.value)}
      onBlur={() => isValid && setText(rangesText(ranges))}
    />
  );
}
