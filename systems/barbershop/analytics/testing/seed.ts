import { DatabaseSync } from 'node:sqlite';
import { Prng } from 'holdfast/std';
import type { ExportedRows } from '../../contracts/warehouse.ts';

const messagesPerChat = 40;
const dayMs = 86_400_000;

export interface SampleChatWithMessages {
  readonly chat: ExportedRows['chats'];
  readonly messages: readonly ExportedRows['messages'][];
}

/**
 * Generates chats within 2025, deterministically from their ids. Either member writes with equal probability.
 */
export function* generateSampleChats(
  firstId: number,
  count: number,
  barberIds: readonly number[],
): Generator<SampleChatWithMessages> {
  for (let id = firstId; id < firstId + count; id++) {
    const prng = new Prng(id);
    const customerId = 1_000_000 + prng.below(100_000);
    const barberId = barberIds[id % barberIds.length] ?? 0;
    const startMs = Date.parse('2025-01-01') + prng.below(360) * dayMs + prng.below(dayMs);
    let atMs = startMs;
    const messages = Array.from({ length: messagesPerChat }, (_, index): ExportedRows['messages'] => {
      if (index > 0) atMs += prng.chance(0.03) ? prng.below(dayMs) : prng.below(120_000);
      return [id, index + 1, prng.chance(0.5) ? customerId : barberId, atMs];
    });
    yield { chat: [id, customerId, barberId, startMs], messages };
  }
}

/** Writes chats into chat's SQLite file without events, as the release before events did. */
export function seedChats(file: string, chats: Iterable<SampleChatWithMessages>): void {
  using database = new DatabaseSync(file, { timeout: 10_000 });
  const addChat = database.prepare(
    `INSERT INTO chats (id, customer_id, employee_id, last_at_ms, identifier, last_seq)
      VALUES (?, ?, ?, ?, ?, ?)`,
  );
  const addMessage = database.prepare(`INSERT INTO messages (chat_id, seq, user_id, at_ms, author, text)
    VALUES (?, ?, ?, ?, 'Seed S.', 'A seeded message of an ordinary length.')`);
  database.exec('PRAGMA synchronous = OFF; BEGIN IMMEDIATE');
  for (const { chat, messages } of chats) {
    addChat.run(...chat, chat[0].toString(16).padStart(8, '0'), messages.length);
    for (const message of messages) addMessage.run(...message);
    if (chat[0] % 2_000 === 0) database.exec('COMMIT; BEGIN IMMEDIATE');
  }
  database.exec('COMMIT');
}
