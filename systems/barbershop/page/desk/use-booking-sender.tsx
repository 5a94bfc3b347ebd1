import { HoldfastError } from 'holdfast/client';
import { useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import { refusalIn } from '../../contracts/refusals.ts';
import type { Visit } from '../../contracts/visits.ts';
import { newRequestId } from '../booking/request-id.ts';
import type { FormValues } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { bookingApi } from '../session/clients.ts';
import { VisitSummary } from '../shop/visit-summary.tsx';
import type { WantedPlace } from './placement-form.tsx';

/**
 * It changes only when a response has named a visit. So an attempt whose response was lost is found by the
 * next one, even if that has another time or comes from a new dialog.
 */
let formId = newRequestId();

/** Books at the desk. If an earlier attempt was saved after all, it books nothing and returns that visit. */
async function enterVisit(request: Parameters<typeof bookingApi.enter>[0]): Promise<Visit | undefined> {
  const visit = await bookingApi.enter({ ...request, form_id: formId });
  formId = newRequestId();
  return visit.is_earlier && visit;
}

/** Sends a new booking. `question` is what the user has to see before they send it again. */
export function useBookingSender(serviceIds: number[], known: Customer | undefined, done: () => void) {
  const [earlier, setEarlier] = useState<Visit>();
  const [phoneConflict, setPhoneConflict] = useState<string>();

  async function send(placement: WantedPlace, fields: FormValues): Promise<void> {
    const customer = {
      name: fields['customer.name']?.trim() || t('Walk-in'),
      email: fields['customer.email'] || null,
      phone: fields['customer.phone'],
    };
    const choice = fields.phone_choice;
    const who = known
      ? { customer_id: known.id }
      : { customer, replaces_phone: choice === undefined ? undefined : choice === 'replace' };

    setEarlier(undefined);
    const saved = await enterVisit({
      ...placement,
      ...who,
      service_ids: serviceIds,
      note: fields.note,
    }).catch(askAboutPhone);
    if (saved === undefined) return done();

    setEarlier(saved);
    throw new HoldfastError('aborted', t('Nothing more was booked. Add it again if you want both.'));
  }

  function askAboutPhone(error: unknown): never {
    const isConflict =
      error instanceof HoldfastError && refusalIn(error.publicDetails)?.code === 'other_phone';
    if (!isConflict) throw error;

    setPhoneConflict(userFacingErrorMessageOf(error));
    throw new HoldfastError('aborted', t('Choose a number, and add the booking again.'));
  }

  const question = (
    <>
      {earlier && <EarlierBooking visit={earlier} done={done} />}
      {phoneConflict && known === undefined && <PhoneChoice>{phoneConflict}</PhoneChoice>}
    </>
  );
  return { send, question, withdrawQuestion: () => setPhoneConflict(undefined) };
}

function EarlierBooking({ visit, done }: { readonly visit: Visit; readonly done: () => void }) {
  return (
    <div className="banner doubtful stack">
      <b>{t('Your earlier attempt was saved:')}</b>
      <VisitSummary visit={visit} showsCustomer />
      <button type="button" onClick={done}>
        {t('Keep only this one')}
      </button>
    </div>
  );
}

function PhoneChoice({ children }: { readonly children: string }) {
  return (
    <fieldset className="choice">
      <legend>{children}</legend>
      <label>
        <input type="radio" name="phone_choice" value="keep" required /> {t('Keep that number')}
      </label>
      <label>
        <input type="radio" name="phone_choice" value="replace" /> {t('Replace it with the new one')}
      </label>
    </fieldset>
  );
}
