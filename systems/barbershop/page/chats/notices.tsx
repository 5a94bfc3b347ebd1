import { DateTime } from 'luxon';
import { type ReactNode, useCallback } from 'react';
import { translatable } from '../../languages/source.ts';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { clockFormat, dayText } from '../shop/shop-format.ts';
import type { Message } from './wire.ts';

/** The sender of the shop's notices about appointments. */
export const noticeSenderId = 0;

const labels: Readonly<Record<string, string>> = {
  requested: translatable('Request received'),
  confirmed: translatable('Confirmed'),
  declined: translatable('Declined'),
  expired: translatable('Not confirmed in time'),
  cancelled: translatable('Cancelled'),
  moved: translatable('Moved'),
  reminder: translatable('Reminder'),
};

const noticePattern = /^Appointment (\w+): (.+) \((.+)\)\.(?: Customer (-\d+)\.)?$/;

/** A notice is stored once for both members, as English text, and is worded for each reader. */
export function MessageText({ user_id: senderId, text }: Pick<Message, 'user_id' | 'text'>): ReactNode {
  const [, news = '', time = '', zone = '', relativeId] = noticePattern.exec(text) ?? [];
  const label = labels[news];
  if (senderId !== noticeSenderId || label === undefined) return text;

  // The time is local already. Converting it would apply the browser's rules for that zone.
  const clock = DateTime.fromSQL(time, { zone: 'UTC' }).toLocaleString(clockFormat);
  return (
    <>
      {`${t(label)}: ${dayText(time.slice(0, 10))}, ${clock} (${zone})`}
      {relativeId !== undefined && <ForRelative id={Number(relativeId)} />}
    </>
  );
}

function ForRelative({ id }: { readonly id: number }): ReactNode {
  const { value: name } = useAsyncValue(useCallback(() => nameOfRelative(id), [id]));
  return name && ` · ${t('For {name}', { name })}`;
}

/** The notices of one chat appear together, and share a request. */
const namesInFlight = new Map<number, Promise<string | undefined>>();

function nameOfRelative(id: number): Promise<string | undefined> {
  const name = namesInFlight.get(id) ?? loadName(id).finally(() => namesInFlight.delete(id));
  namesInFlight.set(id, name);
  return name;
}

async function loadName(id: number): Promise<string | undefined> {
  if (sessionStore.value?.userType !== 'customer') return (await bookingApi.customer({ id })).name;
  return (await bookingApi.myRelatives()).find((each) => each.id === id)?.name;
}
