import { useCallback } from 'react';
import { ActionButton } from '../controls/actions.tsx';
import { Form, SubmitButton } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { apiFor, type VisitProps } from './access.ts';

export function Rating({ visit, access, changed }: VisitProps) {
  if (visit.stars !== null) return <p>{t('Thank you for your rating.')}</p>;
  return (
    <Form
      send={({ stars }) =>
        apiFor(access)
          .rate({ ...access, stars: Number(stars) })
          .finally(changed)
      }
    >
      <fieldset className="star-choice">
        <legend>{t('How was it?')}</legend>
        {[1, 2, 3, 4, 5].map((stars) => (
          <label key={stars}>
            <input
              type="radio"
              name="stars"
              value={stars}
              aria-label={t('{stars, number} of 5 stars', { stars })}
              required
            />
            <span aria-hidden="true">★</span>
          </label>
        ))}
      </fieldset>
      <SubmitButton>{t('Send rating')}</SubmitButton>
    </Form>
  );
}

export function RatingMails({ access }: Pick<VisitProps, 'access'>) {
  const api = apiFor(access);
  const { value: choice, reload } = useAsyncValue(
    useCallback(() => api.ratingMails(access), [api, access]),
  );
  if (choice === undefined) return null;

  return (
    <>
      {!choice.is_on && (
        <p className="banner" role="status">
          {t('We will not mail you to ask for a rating.')}
        </p>
      )}
      <ActionButton
        className="plain"
        run={() => api.setRatingMails({ ...access, is_on: !choice.is_on }).then(reload)}
      >
        {choice.is_on ? t('Stop rating mails') : t('Allow rating mails')}
      </ActionButton>
    </>
  );
}
