import { HoldfastError } from 'holdfast/client';
import type { ReactNode } from 'react';
import type { ChangeResult, Resolution } from '../../contracts/shop.ts';
import type { PhoneCall, Visit } from '../../contracts/visits.ts';
import { CancelReasonField, Checkbox, Form, SubmitButton } from '../controls/form.tsx';
import { Modal } from '../controls/modal.tsx';
import { richText, t } from '../foundation/language.ts';
import { ObservableStore, useStore } from '../foundation/store.ts';
import { PhoneCallList } from '../shop/contact.tsx';
import { reloadShop } from '../shop/shop.tsx';
import { nameText, whenText } from '../shop/shop-format.ts';

interface Question {
  readonly visits: readonly Visit[];
  readonly calls: readonly PhoneCall[];
  readonly answer: (resolution: Resolution | undefined) => void;
}

const questionStore = new ObservableStore<Question | undefined>(undefined);

const callStore = new ObservableStore<readonly PhoneCall[]>([]);

export const showPhoneCalls = ({ to_phone: calls }: Pick<ChangeResult, 'to_phone'>): void =>
  callStore.set(calls);

export function PhoneCallDialog() {
  const calls = useStore(callStore);
  if (calls.length === 0) return null;
  return (
    <Modal title={t('Please call these customers')} close={() => callStore.set([])}>
      <p>{t('Their appointments are cancelled, and no mail reaches them now.')}</p>
      <PhoneCallList calls={calls} />
    </Modal>
  );
}

/** Saves a change, and asks about the bookings that it collides with. Rejects if the user backs out. */
export async function saveChange(
  send: (resolution: Partial<Resolution>) => Promise<ChangeResult>,
): Promise<void> {
  let result = await send({});
  while (!result.is_saved) {
    const { collisions: visits, to_phone: calls } = result;
    const resolution = await new Promise<Resolution | undefined>((answer) =>
      questionStore.set({ visits, calls, answer }),
    );
    questionStore.set(undefined);
    if (resolution === undefined) throw new HoldfastError('aborted', t('Nothing was changed.'));
    result = await send(resolution);
  }
  showPhoneCalls(result);
  await reloadShop();
}

export function CollisionDialog() {
  const question = useStore(questionStore);
  if (question === undefined) return null;

  const { visits, calls, answer } = question;
  const ids = visits.map(({ id }) => id);
  const bookings = visits.filter((visit) => visit.held_until === null);
  const holds = visits.filter((visit) => visit.held_until !== null);
  return (
    <Modal title={t('This change affects bookings')} close={() => answer(undefined)}>
      <Form
        send={async (ticked) =>
          answer({
            cancel_reason: ticked.cancel_reason,
            cancel_ids: ids.filter((id) => id in ticked),
            keep_ids: ids.filter((id) => !(id in ticked)),
          })
        }
      >
        <p>
          {t('Nothing is saved yet.')}{' '}
          {bookings.length > 0 &&
            t('Tick those to cancel. The others stay in the calendar, where you can move them.')}
        </p>
        {bookings.map((visit) => (
          <CancelChoice key={visit.id} visit={visit}>
            {calls.some(({ id }) => id === visit.id) && <small> {t('(gets no mail)')}</small>}
          </CancelChoice>
        ))}
        {holds.map((visit) => (
          <p key={visit.id}>
            {richText('{name} will be unable to confirm the time held on {when}.', {
              name: <b>{visit.customer}</b>,
              when: whenText(visit.starts_at),
            })}
          </p>
        ))}
        {bookings.length > 0 && <CancelReasonField />}
        <SubmitButton>{t('Save the change')}</SubmitButton>
        <button type="button" onClick={() => answer(undefined)}>
          {t('Change nothing')}
        </button>
      </Form>
    </Modal>
  );
}

/** A checkbox whose name is the visit's id. */
export const CancelChoice = ({
  visit,
  children,
}: {
  readonly visit: Visit;
  readonly children?: ReactNode;
}) => (
  <Checkbox name={`${visit.id}`}>
    {richText('Cancel {name}, {when}, with {barber}', {
      name: <b>{visit.customer}</b>,
      when: whenText(visit.starts_at),
      barber: nameText(visit.barber),
    })}
    {children}
  </Checkbox>
);
