import { setTimeout as sleep } from 'node:timers/promises';
import type { Clients, DrillContext } from 'holdfast/topology';
import { type LoadTestUser, LoadTestUserFactory, urlsBehindGateway } from './guests.ts';

const leaverCount = 10;
const leaveRestMs = 700;
const restMs = 100;
const requestMs = 8_000;
const settleMs = 20_000;
const views = ['account', 'chat', 'appointment'] as const;
type View = (typeof views)[number];

/**
 * Customers delete their accounts while their barber reads their data. Each has a chat and an appointment.
 * One customer's appointment is upcoming, so every attempt to delete that account is refused.
 */
export async function startClients({ addressOf, record }: DrillContext): Promise<Clients> {
  const shop = new Shop(addressOf('gateway'));
  const { barber, stayer, leavers } = await shop.fill();
  const history = new History();
  const deleted = new Set<LoadTestUser>();
  let isOver = false;

  const repeat = async (
    client: string,
    work: () => Promise<unknown>,
    isDone = () => false,
  ): Promise<void> => {
    while (!isOver && !isDone()) {
      const startMs = performance.now();
      record({ client, startMs, error: await work().then(() => undefined, String) });
      await sleep(restMs);
    }
  };

  const look = async (view: View, customer: LoadTestUser): Promise<boolean> => {
    const startMs = performance.now();
    return history.add(customer, view, startMs, await shop.has(barber, view, customer));
  };
  const queue = [...leavers];
  let leaver = queue[0] as LoadTestUser;
  const leave = async (): Promise<void> => {
    leaver = queue[0] as LoadTestUser;
    // Status 401 means that an earlier attempt has committed, and its response was lost.
    const { status } = await shop.send(leaver, 'DELETE', `/accounts/${leaver.id}`, [204, 401, 404]);
    if (status === 204) deleted.add(leaver);
    queue.shift();
    await sleep(leaveRestMs);
  };
  const running = Promise.all([
    repeat('leavers', leave, () => queue.length === 0),
    repeat('stayer', () => shop.send(stayer, 'DELETE', `/accounts/${stayer.id}`, [409])),
    ...views.map((view) => repeat(view, () => look(view, leaver))),
  ]);
  return {
    async stop() {
      isOver = true;
      await running;
    },
    async check() {
      const partial: string[] = [];
      for (const customer of [stayer, ...leavers]) {
        const lookAtAll = () => persist(() => Promise.all(views.map((view) => look(view, customer))));
        // Only a read that begins after another has ended can violate atomic visibility.
        const found = await lookAtAll().then(lookAtAll);
        const left = views.filter((_, index) => found[index]);
        const isWhole = left.length === views.length && !deleted.has(customer);
        if (isWhole || (left.length === 0 && customer !== stayer)) continue;
        const outcome = deleted.has(customer) ? 'received 204' : 'never received 204';
        partial.push(`User ${customer.id} ${outcome}, and has: ${left.join(', ') || 'nothing'}`);
      }
      return [
        deleted.size > 0
          ? { name: 'all-or-nothing', counterExample: partial }
          : { name: 'all-or-nothing', notJudged: 'No deletion was acknowledged.' },
        { name: 'atomic-visibility', counterExample: [...history.violations] },
      ];
    },
    async cleanUp() {
      for (const guest of [stayer, ...leavers, barber])
        await persist(() =>
          shop.send(guest, 'DELETE', `/authen/users/delete/${guest.id}`, [204, 401, 404]),
        );
    },
  };
}

/** Finds reads that see some of a user's data after an earlier read saw some of it deleted. */
class History {
  readonly violations = new Set<string>();
  readonly #gone = new Map<number, { readonly view: View; readonly atMs: number }>();

  add({ id }: LoadTestUser, view: View, startMs: number, isThere: boolean): boolean {
    const gone = this.#gone.get(id);
    if (!isThere && gone === undefined) this.#gone.set(id, { view, atMs: performance.now() });
    if (isThere && gone !== undefined && gone.atMs < startMs)
      this.violations.add(`User ${id}: the ${view} was seen after the ${gone.view} was gone`);
    return isThere;
  }
}

class Shop {
  readonly #gateway: string;

  constructor(gateway: string) {
    this.#gateway = gateway;
  }

  async fill() {
    const guests = new LoadTestUserFactory(urlsBehindGateway(this.#gateway));
    const run = Date.now().toString(36);
    const barber = await guests.join(`drill-${run}-barber`, 'employee');
    const hours = { time_zone: 'UTC', slot_minutes: 60, price: 1, week: { mon: [['00:00', '24:00']] } };
    await this.send(barber, 'PUT', '/booking/hours', [200], hours);
    const customers: LoadTestUser[] = [];
    for (let index = 0; index <= leaverCount; index++) {
      const customer = await guests.join(`drill-${run}-${index}`, 'customer');
      await guests.startChat(customer, barber);
      const wanted = { employee_id: barber.id, starts_at: `2097-01-07T${10 + index}:00:00Z` };
      const { body } = await this.send(customer, 'POST', '/booking/appointments', [201], wanted);
      const action = index === 0 ? 'confirm' : 'decline';
      await this.send(barber, 'POST', `/booking/appointments/${body.id}/${action}`, [200]);
      customers.push(customer);
    }
    return { barber, stayer: customers[0] as LoadTestUser, leavers: customers.slice(1) };
  }

  async has(barber: LoadTestUser, view: View, { id }: LoadTestUser): Promise<boolean> {
    if (view === 'account') {
      const { status } = await this.send(
        barber,
        'GET',
        `/authen/utilities/check?user_id=${id}`,
        [200, 400],
      );
      return status === 200;
    }
    const path = view === 'chat' ? '/chat/chats/list/my' : '/booking/appointments';
    const { body } = await this.send(barber, 'GET', path, [200]);
    return body.some((each: { customer_id: number }) => each.customer_id === id);
  }

  /** Rejects unless the status is one of those expected. */
  async send(
    { headers }: LoadTestUser,
    method: string,
    path: string,
    expected: readonly number[],
    json?: object,
  ) {
    const init = {
      method,
      headers,
      body: JSON.stringify(json) ?? null,
      signal: AbortSignal.timeout(requestMs),
    };
    const response = await fetch(this.#gateway + path, init);
    const { status } = response;
    const text = await response.text();
    if (expected.includes(status)) return { status, body: JSON.parse(text || 'null') };
    throw new Error(`${method} ${path} got ${status} ${text}`);
  }
}

async function persist<Result>(work: () => Promise<Result>): Promise<Result> {
  for (const endMs = performance.now() + settleMs; ; await sleep(restMs)) {
    try {
      return await work();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}
