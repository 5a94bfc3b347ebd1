import { freePort } from 'holdfast/service/testing';
import { expect, it } from 'vitest';
import type { LoadTestUser } from './guests.ts';
import { ChatClients, type SentMessage } from './talk.ts';

it('finishes when the chat never responds and reports the unacknowledged messages', async () => {
  const said: SentMessage[] = [];
  const talk = new ChatClients({
    url: `ws://127.0.0.1:${await freePort()}/chat/none`,
    guests: [{ name: 'anna', headers: {} } as LoadTestUser],
    connectionsEach: 1,
    restMs: 1,
    receiptMs: 50,
    onSent: (each) => said.push(each),
  });
  await expect(talk.finish(100)).rejects.toThrow('The chat did not respond within 0.1 s of the end.');
  expect(said).toMatchObject([{ id: 'anna-0.0', isAcknowledged: false }]);
});
