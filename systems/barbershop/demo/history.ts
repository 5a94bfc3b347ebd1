import { keyHeader, Prng } from 'holdfast/std';
import type { DemoContext } from 'holdfast/topology';
import { type EtlRowBatch, emptyEtlRowBatch, etlUrlPrefix } from '../contracts/warehouse.ts';
import { limits } from './limits.ts';
import { retryTransient } from './persist.ts';
import { sendJsonRequest } from './request.ts';

const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;

/**
 * Generates some weeks of sample chats and appointments for the dashboard. The services cannot backdate
 * anything, so this data is imported into the warehouse, and exists only there.
 */
export async function addDemoHistory(
  barberIds: readonly number[],
  { addressOf, clusterKey }: DemoContext,
): Promise<void> {
  if (clusterKey === undefined) return;
  const history = emptyEtlRowBatch();
  const today = Math.floor(Date.now() / dayMs);
  for (let day = today - limits.historyDays; day < today - limits.bookedPastDays; day++) {
    const isSunday = new Date(day * dayMs).getUTCDay() === 0;
    if (!isSunday) for (const [rank, id] of barberIds.entries()) addDay(history, id, rank, day);
  }
  const post = (path: string, body?: object) =>
    sendJsonRequest(addressOf('analytics'), 'POST', `${etlUrlPrefix}/${path}`, body, {
      [keyHeader]: clusterKey,
    });
  // The ETL runs before the import, because if the services have new databases, it archives the existing
  // facts.
  await retryTransient(() => post('run'));
  await retryTransient(() => post('import', history));
}

/**
 * The same barber and day always produce the same fact rows with the same ids, so a repeated import adds no
 * rows.
 */
function addDay(
  { chats, messages, appointments }: EtlRowBatch,
  barberId: number,
  rank: number,
  day: number,
): void {
  const seed = day * 10 + rank;
  const prng = new Prng(seed);
  const isSaturday = new Date(day * dayMs).getUTCDay() === 6;
  const visits = 9 - 2 * rank + prng.below(3) + (isSaturday ? 3 : 0);
  for (let visit = 0; visit < visits; visit++) {
    const id = -(seed * 100 + visit);
    const customerId = -1 - prng.below(300);
    const startsAtMs = day * dayMs + 10 * hourMs + visit * 30 * minuteMs;
    const state = (['cancelled', 'cancelled', 'no_show'] as const)[prng.below(24)] ?? 'completed';
    appointments.push([id, customerId, barberId, startsAtMs, 15, state]);
    if (prng.below(3) === 0) continue;
    let atMs = startsAtMs - 2 * hourMs;
    chats.push([id, customerId, barberId, atMs]);
    for (let seq = 1, count = 2 + prng.below(6); seq <= count; seq++) {
      messages.push([id, seq, seq % 2 === 1 ? customerId : barberId, atMs]);
      atMs += (1 + rank) * minuteMs + prng.below(4 * minuteMs);
    }
  }
}
