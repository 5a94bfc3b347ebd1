import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FaultyProxy, PostgresCluster } from '../../../src/storage/database/testing/postgres/index.ts';
import type { SignedInTestUser } from '../authen/testing/instances.ts';
import { ChatInstances } from '../chat/testing/chat-instances.ts';

let cluster: PostgresCluster;
let proxy: FaultyProxy;
let chat: ChatInstances;
let ben: SignedInTestUser;

beforeAll(async () => {
  cluster = await PostgresCluster.start({ replicas: 0 });
  proxy = await FaultyProxy.start(cluster.primary.url);
  const place = { place: { url: proxy.url }, env: { DATABASE_URL: proxy.url }, remove: async () => {} };
  chat = await ChatInstances.start(place, {}, place);
  ben = await chat.authen.join('ben', 'employee');
});
afterAll(async () => {
  await chat?.stop();
  proxy?.close();
  await cluster?.remove();
});

/** After a restart the database cannot report the outcome of the transaction. */
async function restart(): Promise<void> {
  await cluster.primary.stop();
  await cluster.primary.start();
}

describe.each([
  ['anna', 'the connection breaks', () => {}],
  ['carl', 'the server restarts', restart],
])('%s, when the response to COMMIT is lost because %s,', (name, _, meanwhile) => {
  it('is signed up, and a message with an id is delivered once and without an error', async () => {
    const [, user] = await Promise.all([
      proxy.loseNextCommit('response', meanwhile, name),
      chat.authen.join(name),
    ]);
    const { identifier } = await chat.startChat(user, ben);
    const [sender, receiver] = [
      chat.connect(0, identifier, user.headers),
      chat.connect(1, identifier, ben.headers),
    ];
    await Promise.all([sender, receiver].map((each) => each.hears('has joined')));
    const lost = proxy.loseNextCommit('response', meanwhile, 'first');
    sender.say('first', 'a');
    await lost;
    await Promise.all([sender, receiver].map((each) => each.hears('first')));
    sender.say('second', 'b');
    await Promise.all([sender, receiver].map((each) => each.hears('second')));
    for (const { messages } of [sender, receiver]) expect(messages.map(({ id }) => id)).toEqual(['a', 'b']);
    expect(sender.heard.filter(({ type }) => type === 'error')).toEqual([]);
  });
});

it('a message without an id is reported as unconfirmed, and delivered if it was stored', async () => {
  const user = await chat.authen.join('dora');
  const sender = chat.connect(0, (await chat.startChat(user, ben)).identifier, user.headers);
  await sender.hears('has joined');
  const lost = proxy.loseNextCommit('response', restart, 'once');
  sender.say('once');
  await lost;
  await sender.hears('once');
  expect(sender.heard).toContainEqual({
    type: 'error',
    detail: expect.stringContaining('did not confirm'),
  });
  expect(sender.messages).toHaveLength(1);
});

it.each(['count', 'refund'])(
  'a sign-in succeeds when the %s of its attempt is unconfirmed',
  async (step) => {
    await chat.authen.join(step);
    const subject = createHash('sha256').update(`["account","${step}"]`).digest('base64url');
    // Only the statement that decrements the attempt count has the parameter -1. In PostgreSQL's wire
    // protocol, a parameter is preceded by its length.
    const lost = proxy.loseNextCommit('response', restart, step === 'count' ? subject : '\0\0\0\x02-1');
    await Promise.all([lost, chat.authen.signIn(step)]);
    const rows = await cluster.primary.ask(
      `SELECT count FROM sign_in_attempts WHERE subject = '${subject}'`,
    );
    expect(rows).toEqual([{ count: step === 'count' ? 1 : 0 }]);
  },
);
