import { HoldfastError } from 'holdfast/client';
import type { ChangeResult, Resolution } from '../../contracts/shop.ts';
import type { Visit } from '../../contracts/visits.ts';
import { Checkbox, Form, SubmitButton } from '../form.tsx';
import { Modal } from '../modal.tsx';
import { reloadShop } from '../shop.tsx';
import { whenText } from '../shop-format.ts';
import { ObservableStore, useStore } from '../store.ts';

interface Question {
  readonly visits: readonly Visit[];
  readonly answer: (resolution: Resolution | undefined) => void;
}

const questionStore = new ObservableStore<Question | undefined>(undefined);

/** Saves a change, and asks about the bookings that it collides with. Rejects if the user backs out. */
export async function saveChange(
  send: (resolution: Partial<Resolution>) => Promise<ChangeResult>,
): Promise<void> {
  let result = await send({});
  while (!result.is_saved) {
    const visits = result.collisions;
    const resolution = await new Promise<Resolution | undefined>((answer) =>
      questionStore.set({ visits, answer }),
    );
    questionStore.set(undefined);
    if (resolution === undefined) throw new HoldfastError('aborted', 'Nothing was changed.');
    result = await send(resolution);
  }
  await reloadShop();
}

export function CollisionDialog() {
  const question = useStore(questionStore);
  if (question === undefined) return null;

  const { visits, answer } = question;
  const ids = visits.map(({ id }) => id);
  const bookings = visits.filter((visit) => visit.held_until === null);
  const holds = visits.filter((visit) => visit.held_until !== null);
  return (
    <Modal title="This change affects bookings" close={() => answer(undefined)}>
      <Form
        send={async (ticked) =>
          answer({
            cancel_ids: ids.filter((id) => id in ticked),
            keep_ids: ids.filter((id) => !(id in ticked)),
          })
        }
      >
        <p>
          Nothing is saved yet.
          {bookings.length > 0 &&
            ' Tick those to cancel. The others stay in the calendar, where you can move them.'}
        </p>
        {bookings.map((visit) => (
          <Checkbox key={visit.id} name={`${visit.id}`}>
            Cancel <b>{visit.customer}</b>, {whenText(visit.starts_at)}, with {visit.barber}
          </Checkbox>
        ))}
        {holds.map((visit) => (
          <p key={visit.id}>
            <b>{visit.customer}</b> will be unable to confirm the time held on {whenText(visit.starts_at)}.
          </p>
        ))}
        <SubmitButton>Save the change</SubmitButton>
        <button type="button" onClick={() => answer(undefined)}>
          Change nothing
        </button>
      </Form>
    </Modal>
  );
}
