import { useState } from 'react';
import { t } from '../foundation/language.ts';

interface DateStepperProps {
  readonly date: string;
  readonly unit: 'day' | 'week';
  readonly step: (sign: 1 | -1) => void;
  readonly goTo: (date: string) => void;
}

export function DateStepper({ date, unit, step, goTo }: DateStepperProps) {
  // A date passes through invalid values while it is typed, and those must stay in the field.
  const [typed, setTyped] = useState<string>();
  return (
    <div className="stepper">
      <button
        type="button"
        aria-label={unit === 'day' ? t('Previous day') : t('Previous week')}
        onClick={() => step(-1)}
      >
        ‹
      </button>
      <input
        type="date"
        aria-label={t('Go to date')}
        min="2000-01-01"
        max="2999-01-01"
        required
        value={typed ?? date}
        onBlur={() => setTyped(undefined)}
        onChange={({ target }) => {
          setTyped(target.value);
          if (target.validity.valid) goTo(target.value);
        }}
      />
      <button
        type="button"
        aria-label={unit === 'day' ? t('Next day') : t('Next week')}
        onClick={() => step(1)}
      >
        ›
      </button>
    </div>
  );
}
