import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { defineScenario, type Simulated } from 'holdfast/testing';
import { RecordingChatClient } from './load/chatter.ts';
import { checkCalendar, type ExpectedStarts, playShopDay } from './simulation/scenario.ts';

/** Enough messages to trigger the deliberate bug `double-message`. */
const messageCount = 22;
const attemptsMax = 100;
/** A client reconnects after waiting this long for its own message, or for another member's. */
const ownMessageTimeoutMs = 5_000;
const otherMessageTimeoutMs = 10_000;

interface User {
  readonly id: number;
  readonly token: string;
}

interface Response {
  readonly status: number;
  // biome-ignore lint/suspicious/noExplicitAny: each route has a body of its own
  readonly body: any;
}

/** A client that uses the barbershop as the web front end does, retrying transient failures. */
export class ScenarioClient {
  readonly #gateway: string;

  constructor(gateway: string) {
    this.#gateway = gateway;
  }

  async send(user: User | undefined, route: string, expected: number[], json?: object): Promise<Response> {
    const [method = '', path = ''] = route.split(' ');
    const headers = {
      'idempotency-key': crypto.randomUUID(),
      ...(user && { authorization: `Bearer ${user.token}` }),
    };
    for (let attempt = 1; ; attempt++) {
      const init = {
        method,
        headers,
        body: JSON.stringify(json) ?? null,
        signal: AbortSignal.timeout(8_000),
      };
      const { status, text } = await fetch(this.#gateway + path, init)
        .then(async (response) => ({ status: response.status, text: await response.text() }))
        .catch((error) => ({ status: 503, text: JSON.stringify(String(error)) }));
      if (expected.includes(status)) return { status, body: JSON.parse(text || 'null') };
      assert.ok(
        [429, 502, 503, 504].includes(status) && attempt < attemptsMax,
        `${route} got ${status} ${text}`,
      );
      await sleep(500);
    }
  }

  async join(
    type: 'customer' | 'employee',
    beforeSignIn?: (username: string) => Promise<unknown>,
  ): Promise<User> {
    const account = { username: crypto.randomUUID().slice(0, 8), password: 'correct horse battery' };
    // Status 400 means that an earlier attempt has taken the name, and its response was lost.
    await this.send(undefined, 'POST /authen/authen/signup', [201, 400], {
      ...account,
      first_name: 'A',
      last_name: 'B',
      type,
    });
    await beforeSignIn?.(account.username);
    const { body } = await this.send(undefined, 'POST /authen/authen/signin', [200], account);
    return { id: body.user_id, token: body.token };
  }

  /** Books a slot, and resolves to the appointment's id. */
  async book(customer: User, barber: User, hour: number): Promise<number> {
    const wanted = { employee_id: barber.id, starts_at: `2097-01-07T${hour}:00:00Z` };
    for (;;) {
      // Status 409 means that an earlier attempt holds the slot, which it may still release.
      await this.send(customer, 'POST /booking/appointments', [201, 409], wanted);
      const { body } = await this.send(customer, 'GET /booking/appointments', [200]);
      const booked = body.find(({ state }: { state: string }) => state === 'requested');
      if (booked !== undefined) return booked.id;
      await sleep(500);
    }
  }

  /** Sends `count` messages, and resolves to all received messages once there are `messageCount`. */
  async talk(user: User, identifier: string, count: number): Promise<string[]> {
    const received: { readonly seq?: number; readonly id?: string }[] = [];
    const ids = (): string[] => received.flatMap(({ id }) => id ?? []);
    for (let attempt = 1; new Set(ids()).size < messageCount; attempt++) {
      assert.ok(attempt < attemptsMax, `User ${user.id} heard only ${ids().length} messages.`);
      const url = `${this.#gateway}/chat/chat/${identifier}?after=${received.at(-1)?.seq ?? 0}`;
      const chatter = new RecordingChatClient(url, { authorization: `Bearer ${user.token}` });
      const converse = async (): Promise<void> => {
        await chatter.hears('has joined', ownMessageTimeoutMs);
        for (let index = 0; index < count; index++) {
          const id = `${user.id}-${index}.`;
          if (ids().includes(id)) continue;
          chatter.say(id, id);
          await chatter.hears(id, ownMessageTimeoutMs);
        }
        while (new Set([...ids(), ...chatter.messages.flatMap(({ id }) => id ?? [])]).size < messageCount) {
          const nextSeq = Math.max(chatter.lastSeq, received.at(-1)?.seq ?? 0) + 1;
          await chatter.reaches(nextSeq, otherMessageTimeoutMs);
        }
      };
      await converse().catch(() => sleep(500));
      chatter.socket.terminate();
      received.push(...chatter.messages);
    }
    return ids();
  }
}

/** Three customers chat and book. Two then delete their accounts, and the third one's deletion is refused. */
async function chatAndLeave({ address }: Simulated) {
  const shop = new ScenarioClient(address('gateway'));
  const [barber, stayer, leaver, lingerer] = (await Promise.all(
    (['employee', 'customer', 'customer', 'customer'] as const).map((type) => shop.join(type)),
  )) as [User, User, User, User];
  const hours = { time_zone: 'UTC', slot_minutes: 60, price: 1, week: { mon: [['00:00', '24:00']] } };
  await shop.send(barber, 'PUT /booking/hours', [200], hours);
  const visit = async (customer: User, hour: number, verdict: string): Promise<string> => {
    const { body } = await shop.send(customer, `POST /chat/chats/start?employee_id=${barber.id}`, [201]);
    const id = await shop.book(customer, barber, hour);
    await shop.send(barber, `POST /booking/appointments/${id}/${verdict}`, [200, 409]);
    return body.connect_url.split('/').at(-1);
  };
  const stay = async (): Promise<void> => {
    const identifier = await visit(stayer, 10, 'confirm');
    const [own, barbers] = await Promise.all([
      shop.talk(stayer, identifier, messageCount - 2),
      shop.talk(barber, identifier, 2),
    ]);
    assert.equal(own.length, new Set(own).size, `A message arrived twice: ${own}`);
    assert.deepEqual(own, barbers, 'The members of a chat heard different messages.');
    // Status 503 means that the deletion was aborted for another reason.
    await shop.send(stayer, `DELETE /accounts/${stayer.id}`, [409, 503]);
  };
  // Resolves to whether the deletion was acknowledged. A retry after a lost response gets 401.
  const leave = async (customer: User, hour: number, verdict: string, query: string): Promise<boolean> => {
    await visit(customer, hour, verdict);
    const { status } = await shop.send(
      customer,
      `DELETE /accounts/${customer.id}${query}`,
      [202, 204, 401, 409, 503],
    );
    return status === 204;
  };
  const [, isDeleted] = await Promise.all([
    stay(),
    leave(leaver, 11, 'decline', ''),
    leave(lingerer, 12, 'confirm', '?mode=saga&grace_s=1'),
  ]);
  return { shop, barber, stayer, leaver, lingerer, isDeleted };
}

async function runShop(world: Simulated): Promise<ExpectedStarts> {
  const shop = new ScenarioClient(world.address('gateway'));
  const promote = (username: string) =>
    world
      .database('authen')
      .updateTable('users')
      .set({ user_type: 'admin' })
      .where('username', '=', username)
      .execute();
  const [owner, barber, customer] = await Promise.all([
    shop.join('customer', promote),
    shop.join('employee'),
    shop.join('customer'),
  ]);
  return playShopDay(world, { owner, barber, customer });
}

async function workload(world: Simulated) {
  const [accounts, expectedStarts] = await Promise.all([chatAndLeave(world), runShop(world)]);
  return { ...accounts, expectedStarts };
}

export default defineScenario({
  // Analytics is not simulated, because DuckDB is native code with threads and files of its own.
  without: ['analytics'],
  env: { PASSWORD_MEMORY_KIB: '8', SMTP_URL: 'smtp://mail.example.com:587' },
  workload,
  async invariant({
    database,
    result: { shop, barber, stayer, leaver, lingerer, isDeleted, expectedStarts },
  }) {
    await checkCalendar({ database }, expectedStarts);

    const partsOf = async ({ id }: User): Promise<string> => {
      const isIn = async (path: string): Promise<boolean> =>
        (await shop.send(barber, `GET ${path}`, [200])).body.some(
          (row: { customer_id: number }) => row.customer_id === id,
        );
      const account =
        (await shop.send(barber, `GET /authen/utilities/check?user_id=${id}`, [200, 400])).status === 200;
      const parts = {
        account,
        chat: await isIn('/chat/chats/list/my'),
        appointment: await isIn('/booking/appointments'),
      };
      return (
        Object.entries(parts)
          .flatMap(([name, isThere]) => (isThere ? name : []))
          .join(', ') || 'nothing'
      );
    };
    const whole = 'account, chat, appointment';
    for (const [user, allowed] of [
      [stayer, [whole]],
      [leaver, isDeleted ? ['nothing'] : [whole, 'nothing']],
      [lingerer, [whole, 'nothing']],
    ] as const) {
      const parts = await partsOf(user);
      assert.ok(
        (allowed as readonly string[]).includes(parts),
        `A deletion is not all or nothing: user ${user.id} has ${parts}.`,
      );
    }
  },
});
