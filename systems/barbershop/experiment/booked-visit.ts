import type { ExperimentContext } from 'holdfast/topology';
import { sendToShop, type ThrowawayUser, type ThrowawayUsers } from './throwaway-users.ts';

const daysAhead = 7;
const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const hours = {
  time_zone: 'UTC',
  slot_minutes: 30,
  price: 20,
  week: Object.fromEntries(weekdays.map((day) => [day, [['09:00', '10:00']]])),
};

interface Appointment {
  readonly id: number;
  readonly state: string;
}

/** An upcoming visit of a throwaway customer with a throwaway barber, who also have a chat. */
export class BookedVisit {
  readonly customer: ThrowawayUser;
  readonly state: string;
  readonly #barber: ThrowawayUser;
  readonly #id: number;
  readonly #context: ExperimentContext;

  static async book(users: ThrowawayUsers, context: ExperimentContext): Promise<BookedVisit> {
    const customer = await users.create('Kim', 'customer');
    const barber = await users.create('Lee', 'employee');
    await sendToShop(context, 'PUT', '/booking/hours', {
      headers: barber.headers,
      body: hours,
      isRoutine: true,
    });

    await sendToShop(context, 'POST', `/chat/chats/start?employee_id=${barber.id}`, {
      headers: customer.headers,
      says: 'asks {to} to start a chat of Kim and Lee',
    });

    const date = new Date(Date.now() + daysAhead * 86_400_000).toISOString().slice(0, 10);
    const appointment = await sendToShop<Appointment>(context, 'POST', '/booking/appointments', {
      headers: customer.headers,
      body: { employee_id: barber.id, starts_at: `${date}T09:00:00Z` },
      says: 'asks {to} to book a visit for Kim',
    });
    return new BookedVisit(customer, barber, appointment, context);
  }

  private constructor(
    customer: ThrowawayUser,
    barber: ThrowawayUser,
    { id, state }: Appointment,
    context: ExperimentContext,
  ) {
    this.customer = customer;
    this.state = state;
    this.#barber = barber;
    this.#id = id;
    this.#context = context;
  }

  async cancel(): Promise<void> {
    await sendToShop(this.#context, 'POST', `/booking/appointments/${this.#id}/cancel`, {
      headers: this.customer.headers,
      says: "asks {to} to cancel Kim's visit",
      isRoutine: true,
    });
  }

  /** Asks as the barber, who can still do so when the customer is gone. */
  async remains(): Promise<{ readonly hasChat: boolean; readonly hasVisit: boolean }> {
    const hasCustomer = async (path: string): Promise<boolean> => {
      const parts = { headers: this.#barber.headers, isRoutine: true };
      const list = await sendToShop<{ customer_id: number }[]>(this.#context, 'GET', path, parts);
      return list.some(({ customer_id }) => customer_id === this.customer.id);
    };
    return {
      hasChat: await hasCustomer('/chat/chats/list/my'),
      hasVisit: await hasCustomer('/booking/appointments'),
    };
  }
}
