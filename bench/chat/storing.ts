import type { Database } from 'holdfast/database';
import { type DatabasePlace, openDatabase } from 'holdfast/database';
import { enablePublishing } from 'holdfast/events';
import { nodeHost } from 'holdfast/host/node';
import { MessageWriteBatcher } from '../../systems/barbershop/chat/inbox.ts';
import { MessageRepository } from '../../systems/barbershop/chat/messages.ts';
import { type ChatTables, migrations } from '../../systems/barbershop/chat/schema.ts';
import { chatEvents } from '../../systems/barbershop/events.ts';
import { median } from '../measure/rounds.ts';
import { storageBenchBacklogLength, storageBenchRoundCount, storageMeasurementMs } from './settings.ts';

const chats = 100;

/** Measures durably stored messages per second, with the backlog that a loaded instance may have. */
export async function measureMessageStorageRate(place: DatabasePlace): Promise<number> {
  const host = nodeHost({ faultsAllowed: false });
  const { clock } = host;
  const database = await openDatabase(place, { host, schema: { owner: 'chat', migrations } });
  await enablePublishing(database, chatEvents, host);
  try {
    const chatIds = await makeChats(database);
    const inbox = new MessageWriteBatcher(new MessageRepository(database, clock), clock, () => {});
    const perS: number[] = [];
    for (let round = 1; round <= storageBenchRoundCount; round++)
      perS.push(await storeFor(inbox, chatIds, round));
    return median(perS);
  } finally {
    await database.destroy();
  }
}

async function makeChats(database: Database<ChatTables>): Promise<readonly number[]> {
  const rows = Array.from({ length: chats }, (_, index) => ({
    identifier: `${index}`,
    customer_id: 1,
    employee_id: 2,
  }));
  return (await database.insertInto('chats').values(rows).returning('id').execute()).map(({ id }) => id);
}

async function storeFor(
  inbox: MessageWriteBatcher,
  chatIds: readonly number[],
  round: number,
): Promise<number> {
  const fromMs = performance.now();
  let stored = 0;
  const keepPosting = async (_: unknown, writer: number): Promise<void> => {
    const chatId = chatIds[writer % chats] as number;
    for (let count = 0; performance.now() < fromMs + storageMeasurementMs; count++) {
      const clientId = `${round} ${writer} ${count}`;
      await inbox.post({ chatId, userId: 1, author: 'Anna D.', text: 'Do you have time?', clientId });
      stored += 1;
    }
  };
  await Promise.all(Array.from({ length: storageBenchBacklogLength }, keepPosting));
  return (stored * 1_000) / (performance.now() - fromMs);
}
