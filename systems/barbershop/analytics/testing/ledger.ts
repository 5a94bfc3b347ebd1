import { DateTime } from 'luxon';
import type { BarberMetrics } from '../../contracts/analytics.ts';
import type { EtlRowBatch } from '../../contracts/warehouse.ts';

type Range = { readonly from?: string; readonly to?: string; readonly time_zone?: string };

/** Computes a barber's statistics from a test's own record of facts, without SQL. Rows must be unique. */
export function expectedBarberMetrics(
  facts: Omit<EtlRowBatch, 'barbers'>,
  barberId: number,
  range: Range = {},
): BarberMetrics {
  const { from = '1970', to = '9999', time_zone: zone = 'UTC' } = range;
  const firstMs = DateTime.fromISO(from, { zone }).toMillis();
  const lastMs = DateTime.fromISO(to, { zone }).endOf('day').toMillis();
  const counts = (atMs: number): boolean => atMs >= firstMs && atMs <= lastMs;
  const messagesByChat = Map.groupBy(facts.messages, ([chatId]) => chatId);
  const customers = new Set<number>();
  const responsesMs: number[] = [];
  const talk = { chats: 0, messages_sent: 0, messages_received: 0 };
  for (const [chatId, customerId, employeeId, startedAtMs] of facts.chats) {
    if (employeeId !== barberId) continue;
    if (counts(startedAtMs)) {
      talk.chats++;
      customers.add(customerId);
    }
    let askedAtMs: number | undefined;
    for (const [, , userId, atMs] of (messagesByChat.get(chatId) ?? []).toSorted((a, b) => a[1] - b[1])) {
      const isReply = userId === barberId;
      if (counts(atMs)) {
        talk[isReply ? 'messages_sent' : 'messages_received']++;
        if (!isReply) customers.add(customerId);
        else if (askedAtMs !== undefined) responsesMs.push(atMs - askedAtMs);
      }
      askedAtMs = isReply ? undefined : (askedAtMs ?? atMs);
    }
  }
  const appointments = facts.appointments.filter((row) => row[2] === barberId && counts(row[3]));
  for (const [, customerId] of appointments) customers.add(customerId);
  const inState = (state: string) => appointments.filter((row) => row[5] === state);
  responsesMs.sort((a, b) => a - b);
  const low = responsesMs[(responsesMs.length - 1) >> 1];
  const high = responsesMs[responsesMs.length >> 1];
  return {
    ...talk,
    customers: customers.size,
    median_response_s: low === undefined || high === undefined ? null : (low + high) / 2 / 1_000,
    appointments: appointments.length,
    completed: inState('completed').length,
    cancelled: inState('cancelled').length,
    no_shows: inState('no_show').length,
    revenue: inState('completed').reduce((cents, row) => cents + Math.round(row[4] * 100), 0) / 100,
  };
}
