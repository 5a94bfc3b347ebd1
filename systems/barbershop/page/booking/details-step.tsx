import { ApiError, HoldfastError } from 'holdfast/client';
import { useCallback, useState } from 'react';
import { codedProblem } from '../../contracts/problems.ts';
import type { BookingRequest } from '../../contracts/visits.ts';
import { ErrorMessage, Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { EmptyStateNotice } from '../controls/notice.tsx';
import { navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { errorCodeOf } from '../foundation/problems.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { PrivacyLink } from '../shop/legal.tsx';
import { reloadShop, useShop } from '../shop/shop.tsx';
import {
  AccountNeeded,
  type BookerProps,
  ContactFields,
  guestIn,
  hasAccount,
  keptIn,
  PhoneField,
  personIn,
} from './booker.tsx';
import { cutoffText } from './cutoff.ts';
import { newRequestId } from './request-id.ts';
import { StepLayout } from './step-layout.tsx';
import { goToStep } from './steps.ts';
import { useChoice } from './use-choice.ts';
import { asQuoted, useQuote } from './use-quote.ts';
import type { StepProps } from './wish.ts';

export function DetailsStep({ plan, time, booker }: StepProps & BookerProps & { readonly time: string }) {
  const choice = useChoice(plan);
  const { quote, problem, reload } = useQuote(
    useCallback(() => anonymousBookingApi.quote({ ...choice, starts_at: time }), [choice, time]),
  );

  /** The new quote has another barber or other terms, or says that the time is gone. */
  function quoteAgain(error: unknown): never {
    if (errorCodeOf(error) === 'permission_denied') booker.reloadRegular();
    if (!(error instanceof ApiError)) throw error;

    reload();
    void reloadShop();
    if (error.reason !== 'taken' && error.reason !== 'closed') throw error;
    const { message, details } = codedProblem('terms_changed');
    throw new HoldfastError('aborted', message, { publicDetails: details });
  }

  return (
    <StepLayout step="details" title={t('Your details')} plan={plan} quote={quote}>
      {problem !== undefined && (
        <div className="panel stack">
          <ErrorMessage>{problem}</ErrorMessage>
          <button type="button" className="main" onClick={() => goToStep('time', { replace: true })}>
            {t('Book another time')}
          </button>
        </div>
      )}
      {quote !== undefined && (
        <div className="panel stack">
          <DetailsForm
            order={{ ...choice, ...asQuoted(quote), starts_at: time }}
            booker={booker}
            refused={quoteAgain}
          />
        </div>
      )}
      {quote === undefined && problem === undefined && (
        <EmptyStateNotice waits>{t('Loading …')}</EmptyStateNotice>
      )}
    </StepLayout>
  );
}

interface DetailsFormProps extends BookerProps {
  readonly order: BookingRequest;
  readonly refused: (error: unknown) => never;
}

function DetailsForm({ order, booker, refused }: DetailsFormProps) {
  const shop = useShop();
  const [requestId] = useState(newRequestId);
  const [isForOther, setForOther] = useState(false);
  if (!hasAccount() && shop.mail === 'off') return <AccountNeeded />;

  const { draft, finish, replaceHold } = booker;
  const regular = isForOther ? null : booker.regular;

  async function book(fields: FormValues): Promise<void> {
    const wanted = { ...order, ...personIn(fields), note: fields.note, request_id: requestId };
    if (hasAccount()) {
      const { id } = await replaceHold(wanted, bookingApi.reserve);
      return navigate(`/visit/${id}`, { replace: true });
    }
    if (regular !== null) {
      const visit = await replaceHold(wanted, anonymousBookingApi.reserveAsRegular);
      return finish({ kind: 'booked', visit, request: wanted });
    }

    const request = { ...wanted, guest: guestIn(fields) };
    finish({ kind: 'held', visit: await replaceHold(request, anonymousBookingApi.reserve), request });
  }

  return (
    <Form send={(fields) => book(fields).catch(refused)}>
      {regular === null ? (
        <ContactFields draft={draft} />
      ) : (
        <div className="heading">
          <b>{t('For {name}', { name: regular.name })}</b>
          <button type="button" className="plain" onClick={() => setForOther(true)}>
            {t('Another person')}
          </button>
        </div>
      )}
      {regular?.has_phone === false && <PhoneField draft={draft} />}
      <FormField label={t('Note for your barber (optional)')} {...keptIn(draft, 'note')} required={false} />
      <small>
        {cutoffText(order.starts_at)} <PrivacyLink />
      </small>
      <SubmitButton>{t('Book this time')}</SubmitButton>
    </Form>
  );
}
