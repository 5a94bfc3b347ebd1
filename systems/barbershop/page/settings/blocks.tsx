import { useState } from 'react';
import type { Block } from '../../contracts/desk.ts';
import { ActionButton, DialogButton } from '../controls/actions.tsx';
import {
  Checkbox,
  Form,
  FormField,
  type FormValues,
  SelectField,
  SubmitButton,
} from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop/shop.tsx';
import { dayText, plusDays, spanText } from '../shop/shop-format.ts';
import { dateOf, inShop, instantOf } from '../shop/shop-time.ts';
import { saveChange } from './collisions.tsx';

export function blockTimeText(block: Pick<Block, 'starts_at' | 'ends_at'>): string {
  const start = inShop(block.starts_at);
  const end = inShop(block.ends_at);
  const days = [...new Set([start, end.minus(1)].map((at) => dayText(dateOf(at), 'short')))].join(' – ');
  const isWholeDays = [start, end].every((at) => at.equals(at.startOf('day')));
  return isWholeDays ? days : `${days}, ${spanText(block)}`;
}

interface BlockFormProps {
  /** Without it, the owner chooses a barber or the whole shop. */
  readonly barberId: number | undefined;
  /** With whom that choice begins. Nobody is chosen if it is no barber's id. */
  readonly proposed: number | 'shop';
  /** With a date, the form starts out as one for a part of that day. */
  readonly date?: string;
  readonly saved: () => void;
}

export function BlockButton({ label, saved, ...form }: BlockFormProps & { readonly label: string }) {
  return (
    <DialogButton label={label} title={label}>
      {(close) => (
        <BlockForm
          {...form}
          saved={() => {
            close();
            saved();
          }}
        />
      )}
    </DialogButton>
  );
}

function BlockForm({ barberId, proposed, date, saved }: BlockFormProps) {
  const { barbers } = useShop();
  const [isWholeDays, setWholeDays] = useState(date === undefined);
  const canBeProposed = proposed === 'shop' || barbers.some(({ id }) => id === proposed);

  async function save({ who, first = '', last, from = '', until = '', reason }: FormValues): Promise<void> {
    const starts_at = isWholeDays ? (inShop(first).toISO() ?? '') : instantOf(first, from);
    const ends_at = isWholeDays
      ? (inShop(plusDays(last || first, 1)).toISO() ?? '')
      : instantOf(first, until);
    const employee_id = barberId ?? (who === 'shop' ? null : Number(who));
    await saveChange((resolution) =>
      bookingApi.addBlock({ ...resolution, employee_id, starts_at, ends_at, reason }),
    );
    saved();
  }

  return (
    <Form send={save}>
      {barberId === undefined && (
        <SelectField
          label={t('Who')}
          name="who"
          required
          defaultValue={canBeProposed ? proposed : ''}
          options={[
            ['', t('Please choose')],
            ['shop', t('The whole shop')],
            ...barbers.map(({ id, name }) => [id, name] as const),
          ]}
        />
      )}
      <Checkbox checked={isWholeDays} onChange={({ target }) => setWholeDays(target.checked)}>
        {t('Whole days')}
      </Checkbox>
      <FormField
        label={isWholeDays ? t('First day') : t('Date')}
        name="first"
        type="date"
        defaultValue={date}
      />
      {isWholeDays ? (
        <FormField label={t('Last day (optional)')} name="last" type="date" required={false} />
      ) : (
        <div className="pair">
          <FormField label={t('From')} name="from" type="time" />
          <FormField label={t('Until')} name="until" type="time" />
        </div>
      )}
      <FormField
        label={t('Reason (optional)')}
        name="reason"
        required={false}
        hint={t('Only staff see it.')}
      />
      <SubmitButton>{t('Block this time')}</SubmitButton>
    </Form>
  );
}

export function BlockDetails({ block, removed }: { readonly block: Block; readonly removed: () => void }) {
  const { barbers } = useShop();
  const session = useStore(sessionStore);
  const who =
    block.employee_id === null
      ? t('The whole shop')
      : barbers.find(({ id }) => id === block.employee_id)?.name;
  const mayRemove = session?.userType === 'admin' || session?.userId === block.employee_id;
  return (
    <>
      <p>
        <b>{blockTimeText(block)}</b>
        <br />
        {[who, block.reason].filter(Boolean).join(' · ')}
      </p>
      {mayRemove && (
        <ActionButton run={() => bookingApi.removeBlock({ id: block.id }).then(removed)}>
          {t('Unblock')}
        </ActionButton>
      )}
    </>
  );
}

export function DaysOff({ barberId }: { readonly barberId?: number }) {
  const loaded = useAsyncValue(bookingApi.blocks);
  const { barbers } = useShop();
  // A former barber's days off stay stored, in case they come back.
  const listedIds = barberId === undefined ? barbers.map(({ id }) => id) : [barberId];
  const blocks = loaded.value?.filter(({ employee_id: id }) => id === null || listedIds.includes(id));
  return (
    <section className="stack">
      <div className="heading">
        <h2>{t('Days off and closed days')}</h2>
        <BlockButton label={t('Add days off')} barberId={barberId} proposed="shop" saved={loaded.reload} />
      </div>
      {blocks === undefined && <LoadingPlaceholder loaded={loaded} />}
      {blocks?.length === 0 && <p className="lead">{t('None are planned.')}</p>}
      <ul className="rows">
        {blocks?.map((block) => (
          <li key={block.id}>
            <BlockDetails block={block} removed={loaded.reload} />
          </li>
        ))}
      </ul>
    </section>
  );
}
