import { HoldfastError, must, Prng } from 'holdfast/std';
import type { AppointmentState } from '../../contracts/states.ts';
import { type ExportedRows, emptyEtlRowBatch } from '../../contracts/warehouse.ts';
import { DemoClient } from '../../demo/guest.ts';
import { retryTransient } from '../../demo/persist.ts';
import { allDayWorkingHours, bookingDate } from '../../testing/booking.ts';
import { expectedBarberMetrics } from './ledger.ts';

/** Neither string may appear in the warehouse. */
export const confidentialStrings = { text: 'ConfidentialWords', customerName: 'Zebulon' };

type Listed = {
  id: number;
  customer_id: number;
  employee_id: number;
  starts_at: string;
  state: AppointmentState;
};
type Stored = { seq: number; user_id: number; at: string; text: string };

/** A random workload that records what it does. Each step tolerates lost responses. */
export class AnalyticsTestWorkload {
  readonly facts = emptyEtlRowBatch();
  readonly barbers: DemoClient[] = [];
  readonly #customers: DemoClient[] = [];
  readonly #ratings = new Map<number, string>();
  readonly #gateway: string;
  readonly #prng: Prng;
  #count = 0;

  constructor(gateway: string, seed: number) {
    this.#gateway = gateway;
    this.#prng = new Prng(seed);
  }

  /** The rows that the report must have for this workload's barbers. */
  get expected() {
    return this.barbers.map(({ id }) => ({
      ...{ employee_id: id, first_name: 'Bar', last_name: 'Ber', rating: this.#ratings.get(id) ?? '0.0' },
      ...expectedBarberMetrics(this.facts, id),
    }));
  }

  async hire(): Promise<void> {
    const barber = await this.#signUp('employee', 'Bar');
    await barber.send('PUT', '/booking/hours', {
      ...allDayWorkingHours,
      slot_minutes: 1,
      price: 10.1 + this.barbers.length,
    });
    this.barbers.push(barber);
  }

  async step(): Promise<void> {
    while (this.#customers.length < 4)
      this.#customers.push(await this.#signUp('customer', confidentialStrings.customerName));
    const customer = this.#pick(this.#customers);
    const barber = this.#pick(this.barbers);
    const roll = this.#prng.below(100);
    if (roll < 7) return this.#remove(this.#customers, customer);
    if (roll < 15) {
      const rating = (this.#prng.below(51) / 10).toFixed(1);
      await customer.send('PATCH', `/authen/users/patch/rating?user_id=${barber.id}&new_rating=${rating}`);
      this.#ratings.set(barber.id, rating);
      return;
    }
    const { url, chatId } = await this.#chatOf(customer, barber);
    // A delayed booking notification would create a new chat, so only customer and barber pairs that never
    // book delete their chats.
    const books = (customer.id + barber.id) % 3 !== 0;
    if (roll < 50 && books) return this.#book(customer, barber);
    for (let count = 1 + this.#prng.below(4); count > 0; count--) {
      const author = this.#pick([customer, barber]);
      const text = `${confidentialStrings.text} ${++this.#count}`;
      await author.say(url, text);
      const stored = (await author.send('GET', `/chat/chats/messages?id=${chatId}`)) as Stored[];
      const { seq, at } = must(
        stored.find((each) => each.text === text),
        'an acknowledged message',
      );
      this.facts.messages.push([chatId, seq, author.id, Date.parse(at)]);
    }
    if (roll < 40) await unlessGone(customer.send('DELETE', `/chat/chats/delete/${chatId}`));
  }

  dismiss(): Promise<void> {
    return this.#remove(this.barbers, this.#pick(this.barbers));
  }

  async #chatOf(customer: DemoClient, barber: DemoClient): Promise<{ url: string; chatId: number }> {
    const url = await customer.talkTo(barber);
    const chats = (await customer.send('GET', '/chat/chats/list/my')) as Listed[];
    const chatId = must(
      chats.find((each) => each.employee_id === barber.id),
      'a started chat',
    ).id;
    if (!this.facts.chats.some(([id]) => id === chatId))
      this.facts.chats.push([chatId, customer.id, barber.id, Date.now()]);
    return { url, chatId };
  }

  async #book(customer: DemoClient, barber: DemoClient): Promise<void> {
    const startsAtMs = Date.parse(bookingDate) + this.facts.appointments.length * 60_000;
    const starts_at = new Date(startsAtMs).toISOString();
    const find = async () =>
      ((await customer.send('GET', '/booking/appointments')) as Listed[]).find(
        (each) => each.starts_at === starts_at,
      );
    await unlessGone(customer.send('POST', '/booking/appointments', { employee_id: barber.id, starts_at }));
    const { id, price } = must(await find(), 'a booked appointment') as Listed & { price: number };
    const [state, ...actions] = this.#pick<[AppointmentState, ...string[]]>([
      ['requested'],
      ['confirmed', 'confirm'],
      ['declined', 'decline'],
      ['cancelled', 'confirm', 'cancel'],
      ['no_show', 'confirm', 'no-show'],
      ['completed', 'confirm', 'complete'],
      ['completed', 'confirm', 'complete'],
    ]);
    for (const action of actions)
      await unlessGone(barber.send('POST', `/booking/appointments/${id}/${action}`));
    this.facts.appointments.push([id, customer.id, barber.id, startsAtMs, price, state]);
  }

  /**
   * Deletes a user directly at authen, by two-phase commit or by a saga, and waits until the booking service
   * has erased the user's appointments.
   */
  async #remove(group: DemoClient[], user: DemoClient): Promise<void> {
    group.splice(group.indexOf(user), 1);
    const isOpen = (row: ExportedRows['appointments']) => ['requested', 'confirmed'].includes(row[5]);
    const open = this.facts.appointments.filter(
      (row) => (row[1] === user.id || row[2] === user.id) && isOpen(row),
    );
    const plain = `/authen/users/delete/${user.id}`;
    const path = this.#pick([plain, `/accounts/${user.id}${open.length > 0 ? '?mode=saga' : ''}`]);
    await unlessGone(user.send('DELETE', path));
    for (const row of open) row[5] = 'cancelled';
    await retryTransient(async () => {
      const lists = await Promise.all(
        this.barbers.map((each) => each.send('GET', '/booking/appointments')),
      );
      const isKept = (lists.flat() as Listed[]).some((each) => each.customer_id === user.id);
      const exists = await this.barbers[0]?.send('GET', `/authen/utilities/check?user_id=${user.id}`).then(
        () => true,
        (error: HoldfastError) => error.code !== 'invalid_argument',
      );
      if (isKept || exists) throw new HoldfastError('unavailable', `User ${user.id} is not erased yet.`);
    });
  }

  #signUp(user_type: 'customer' | 'employee', first_name: string): Promise<DemoClient> {
    const username = `user-${++this.#count}`;
    return DemoClient.signUp(this.#gateway, {
      username,
      password: 'secret',
      first_name,
      last_name: 'Ber',
      user_type,
    });
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#prng.below(items.length)] as Item;
  }
}

/**
 * Ignores the errors that a retry gets if its first attempt has already taken effect. The final comparison
 * verifies that effect.
 */
async function unlessGone(request: Promise<unknown>): Promise<void> {
  await request.catch((error: Error) => {
    if (!/returned status (401|404|409)/.test(error.message)) throw error;
  });
}
