// A mail is sent inside a transaction, which may run again or be rolled back.
import assert from 'node:assert/strict';
import { defineApi, defineEvent, implement } from 'holdfast';
import { defineScenario } from 'holdfast/testing';
import { z } from 'zod';
import { deduplicatedExternalRequests, externals, fakeExternalApiUrl } from './provider.ts';

const isFixed = process.env.FIXED === 'true';
const Club = defineApi('club', { join: { input: z.string() } });
const Joined = defineEvent('club.joined', z.string());

async function welcome(name: string, key: string): Promise<void> {
  const response = await fetch(`${fakeExternalApiUrl}/mails`, {
    method: 'POST',
    headers: { 'idempotency-key': key },
    body: name,
  });
  if (!response.ok) throw new Error(`The mail was refused with ${response.status}.`);
}

export default implement(Club, {
  database: { migrations: ['CREATE TABLE members (name TEXT)'] },
  publishes: [Joined],
  consumers: { mail: { on: Joined, effect: ({ payload, id }) => welcome(payload, id) } },
  handlers: {
    join: (name, { database }) =>
      database.transaction().execute(async (tx) => {
        await tx.insertInto('members').values({ name }).execute();
        await (isFixed ? tx.publish(Joined, name) : welcome(name, crypto.randomUUID()));
      }),
  },
});

export const scenario = defineScenario({
  externals,
  workload: ({ client }) => Promise.allSettled(['ada', 'bob'].map((name) => client(Club).join(name))),
  async invariant(simulated) {
    const members = await simulated.database('club').selectFrom('members').select('name').execute();
    const mails = deduplicatedExternalRequests(simulated).map(({ body }) => body);
    assert.deepEqual(
      mails.sort(),
      members.map(({ name }) => name).sort(),
      'The mails differ from the members.',
    );
  },
});
