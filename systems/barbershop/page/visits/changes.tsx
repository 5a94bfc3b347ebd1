import { useCallback, useState } from 'react';
import { cutoffText, isPastCutoff } from '../booking/cutoff.ts';
import { QuotedTerms } from '../booking/quoted-terms.tsx';
import { TimePicker } from '../booking/time-picker.tsx';
import { asQuoted, useQuote } from '../booking/use-quote.ts';
import { ActionButton, ConfirmButton } from '../controls/actions.tsx';
import { ErrorMessage, SelectField } from '../controls/form.tsx';
import { Modal } from '../controls/modal.tsx';
import { t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { plusHours, servicesText, shopDateOf, whenText } from '../shop/shop-format.ts';
import { barbersOffering, servicesWithIds } from '../shop/terms.ts';
import { apiFor, type VisitProps } from './access.ts';

/** Lets a customer reschedule or cancel, until the cut-off. */
export function Changes(props: VisitProps) {
  const { visit, access, changed } = props;
  const { cutoff_hours: hours = 0 } = useShop().settings;
  const [isMoving, setMoving] = useState(false);
  const hasCutoff = visit.state === 'confirmed' && hours > 0;
  const cutoff = plusHours(visit.starts_at, -hours);
  if (hasCutoff && isPastCutoff(visit.starts_at))
    return (
      <p className="banner">
        {t('It is too late to change this appointment online. Please call the shop.')}
      </p>
    );

  return (
    <>
      <div className="buttons">
        <button type="button" aria-expanded={isMoving} onClick={() => setMoving(!isMoving)}>
          {t('Reschedule')}
        </button>
        <ConfirmButton
          label={t('Cancel appointment')}
          yes={t('Yes, cancel appointment')}
          run={() => apiFor(access).withdraw(access).finally(changed)}
        >
          {t('{when} becomes free for others.', { when: whenText(visit.starts_at) })}
        </ConfirmButton>
      </div>
      {hasCutoff && (
        <small>{t('You can change or cancel online until {when}.', { when: whenText(cutoff) })}</small>
      )}
      {isMoving && <OtherTimes {...props} />}
    </>
  );
}

/** On a phone, the times open below the end of the screen. */
function bringIntoView(section: HTMLElement | null): void {
  section?.scrollIntoView({ block: 'nearest' });
}

function OtherTimes(props: VisitProps) {
  const { visit, access } = props;
  const shop = useShop();
  const [chosenId, chooseBarber] = useState(visit.employee_id);
  const [time, setTime] = useState<string>();
  const serviceIds = visit.services.map(({ id }) => id);
  const barbers = barbersOffering(shop.barbers, servicesWithIds(shop, serviceIds));
  const barberId = barbers.find(({ id }) => id === chosenId)?.id;
  const isOtherBarber = barberId !== undefined && barberId !== visit.employee_id;
  const load = useCallback(
    (from: string) => apiFor(access).otherTimes({ ...access, from, employee_id: barberId }),
    [access, barberId],
  );

  return (
    <section className="stack other-times" ref={bringIntoView}>
      <h2>{t('Choose a time')}</h2>
      <SelectField
        label={t('Barber')}
        value={barberId ?? 0}
        onChange={({ target }) => chooseBarber(Number(target.value))}
        options={[[0, t('Anyone')], ...barbers.map(({ id, name }) => [id, name] as const)]}
      />
      <TimePicker
        load={load}
        firstDate={shopDateOf(visit.starts_at)}
        chosen={time}
        choose={setTime}
        current={isOtherBarber ? undefined : visit.starts_at}
      />
      {time && <MoveDialog {...props} time={time} barberId={barberId} close={() => setTime(undefined)} />}
    </section>
  );
}

interface MoveDialogProps extends VisitProps {
  readonly time: string;
  readonly barberId: number | undefined;
  readonly close: () => void;
}

function MoveDialog({ visit, access, changed, time, barberId, close }: MoveDialogProps) {
  const api = apiFor(access);
  const { quote, problem, reload } = useQuote(
    useCallback(
      () => api.quoteMove({ ...access, starts_at: time, employee_id: barberId }),
      [api, access, time, barberId],
    ),
  );

  async function move(quoted: ReturnType<typeof asQuoted>): Promise<void> {
    try {
      await api.reschedule({ ...access, ...quoted, starts_at: time });
      close();
    } catch (error) {
      reload();
      throw error;
    } finally {
      changed();
    }
  }

  return (
    <Modal title={t('Reschedule')} close={close}>
      {problem && <ErrorMessage>{problem}</ErrorMessage>}
      {quote && <QuotedTerms quote={quote} services={servicesText(visit)} time={time} />}
      {quote && <small>{t('This replaces {when}.', { when: whenText(visit.starts_at) })}</small>}
      {quote && isPastCutoff(time) && <p className="banner doubtful">{cutoffText(time)}</p>}
      {quote && (
        <ActionButton className="main" run={() => move(asQuoted(quote))}>
          {t('Move to this time')}
        </ActionButton>
      )}
    </Modal>
  );
}
