import { ApiError } from 'holdfast/client';
import { useCallback, useState } from 'react';
import type { Visit } from '../../../contracts/visits.ts';
import { Form, type FormValues, SubmitButton } from '../../controls/form.tsx';
import { Modal } from '../../controls/modal.tsx';
import { otherTermsOf, TermsOffer } from '../../desk/other-terms.tsx';
import { minutesOf } from '../../desk/periods.ts';
import { Placement } from '../../desk/placement.tsx';
import { overlapText } from '../../desk/placement-form.tsx';
import { asSeen, isChangedMeanwhile } from '../../desk/seen.ts';
import { SwapForm } from '../../desk/swap-form.tsx';
import { Telling, tellingIn } from '../../desk/telling.tsx';
import { t } from '../../foundation/language.ts';
import { userFacingErrorMessageOf } from '../../foundation/problems.ts';
import { useAsyncValue } from '../../foundation/use-loaded.ts';
import { bookingApi } from '../../session/clients.ts';
import { useShop } from '../../shop/shop.tsx';
import { moneyText, nameText } from '../../shop/shop-format.ts';
import { type Drop, isOutsideHours, isTaken, withLength } from './drops.ts';

interface DropDialogProps {
  readonly drop: Drop;
  readonly saved: () => Promise<void>;
  /** The reason is missing if the user has changed their mind. */
  readonly refused: (reason?: string) => void;
}

/** Shows what a drop would change, and who hears of it, before anything is saved. */
export function DropDialog(props: DropDialogProps) {
  const { partner } = props.drop;
  return partner === undefined ? <ChangeDialog {...props} /> : <SwapDialog {...props} partner={partner} />;
}

function ChangeDialog({ drop: dropped, saved, refused }: DropDialogProps) {
  const shop = useShop();
  const { visit, kind, column } = dropped;
  const { customer_id: customerId } = visit;
  const customer = useAsyncValue(useCallback(() => bookingApi.customer({ id: customerId }), [customerId]));

  const offered = otherTermsOf(visit, column.barberId, shop);
  const [takesOffer, setTakesOffer] = useState(isTaken(dropped));
  const terms = takesOffer ? offered : undefined;
  const drop = terms === undefined ? dropped : withLength(dropped, terms.minutes);
  const barber = shop.barbers.find((each) => each.id === column.barberId)?.name ?? nameText(visit.barber);
  const isOutside = isOutsideHours(drop);

  const isPast = Date.parse(drop.ends_at) <= Date.now();

  async function save(fields: FormValues): Promise<void> {
    const placement = { employee_id: column.barberId, starts_at: drop.starts_at, outside_hours: isOutside };
    const request =
      kind === 'move'
        ? bookingApi.move({ ...asSeen(visit), ...placement, ...tellingIn(fields), barber_terms: terms })
        : bookingApi.amend({ ...asSeen(visit), minutes: minutesOf(drop) });

    await request.then(saved, (error: unknown) => {
      // After a lost connection the dialog stays, so that the user can try again.
      if (!(error instanceof ApiError)) throw error;
      refused(error.reason === 'taken' ? overlapText() : userFacingErrorMessageOf(error));
    });
  }

  return (
    <Modal title={nameText(visit.customer)} close={() => refused()}>
      <Form send={save}>
        <dl className="change">
          <dt>{t('Before')}</dt>
          <dd>
            <Placement
              period={visit}
              barber={nameText(visit.barber)}
              price={moneyText(visit.price, visit.currency)}
            />
          </dd>
          <dt>{t('After')}</dt>
          <dd>
            <Placement
              period={drop}
              barber={barber}
              price={terms === undefined ? moneyText(visit.price, visit.currency) : moneyText(terms.price)}
            />
          </dd>
        </dl>
        {offered && (
          <TermsOffer barber={barber} terms={offered} isTaken={takesOffer} take={setTakesOffer} />
        )}
        {visit.series_id !== null && (
          <p className="banner">{t('Only this visit of the series changes.')}</p>
        )}
        {kind === 'move' && isPast && <p className="banner doubtful">{t('This time is in the past.')}</p>}
        {isOutside && (
          <p className="banner doubtful">{t('This time is blocked or outside the working hours.')}</p>
        )}
        {customer.value === undefined && !customer.hasFailed ? (
          <p>{t('Loading …')}</p>
        ) : (
          <Telling customer={customer.value} isMailed={kind === 'move' && !isPast} />
        )}
        <div className="buttons">
          <SubmitButton>{kind === 'move' ? t('Move appointment') : t('Change length')}</SubmitButton>
          <button type="button" onClick={() => refused()}>
            {t('Go back')}
          </button>
        </div>
      </Form>
    </Modal>
  );
}

function SwapDialog({ drop, partner, saved, refused }: DropDialogProps & { readonly partner: Visit }) {
  const settle = (request: Promise<unknown>): Promise<void> =>
    request.then(saved, (error: unknown) => {
      if (!isChangedMeanwhile(error)) throw error;
      refused(userFacingErrorMessageOf(error));
    });

  return (
    <Modal title={t('Swap two appointments?')} close={() => refused()}>
      <SwapForm visit={drop.visit} other={partner} settle={settle} back={() => refused()} />
    </Modal>
  );
}
