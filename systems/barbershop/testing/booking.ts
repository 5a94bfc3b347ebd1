import { expect } from 'vitest';
import { type BarbershopFixture, signUpAndSignIn, type TestUser } from './stage.ts';

const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
export const allDayWorkingHours = {
  time_zone: 'UTC',
  slot_minutes: 60,
  price: 15,
  week: Object.fromEntries(weekdays.map((day) => [day, [['00:00', '24:00']]])),
};
export const bookingDate = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10);
export const bookingTimeAt = (hour: number): string =>
  `${bookingDate}T${String(hour).padStart(2, '0')}:00:00.000Z`;

// biome-ignore lint/suspicious/noExplicitAny: tests compare whole bodies
type Body = any;

let count = 0;

/** Returns shortcuts for booking and deletion requests through the gateway. */
export function createBookingTestClient(stage: () => Pick<BarbershopFixture, 'shop' | 'isLab'>) {
  async function ask(by: TestUser | undefined, method: string, path: string, body?: object, headers = {}) {
    const response = await fetch(`http://${stage().shop.gateway}${path}`, {
      method,
      headers: { ...by?.headers, ...headers },
      body: JSON.stringify(body) ?? null,
    });
    const text = await response.text();
    return {
      status: response.status,
      headers: response.headers,
      body: (text === '' ? undefined : JSON.parse(text)) as Body,
    };
  }
  const get = async (by: TestUser | undefined, path: string): Promise<Body> =>
    (await ask(by, 'GET', path)).body;
  const newUser = async (type = 'customer') => {
    const username = `${type}-${++count}`;
    return { ...(await signUpAndSignIn(stage(), username, { type })), username };
  };
  return {
    ask,
    get,
    newUser,
    async newBarber() {
      const barber = await newUser('employee');
      expect(await ask(barber, 'PUT', '/booking/hours', allDayWorkingHours)).toMatchObject({
        status: 200,
        body: allDayWorkingHours,
      });
      return barber;
    },
    book: (by: TestUser, barber: Pick<TestUser, 'id'>, startsAt: string) =>
      ask(by, 'POST', '/booking/appointments', { employee_id: barber.id, starts_at: startsAt }),
    act: (by: TestUser, { id }: { id: number }, action: string) =>
      ask(by, 'POST', `/booking/appointments/${id}/${action}`),
    free: async (by: TestUser, barber: TestUser): Promise<string[]> =>
      (await get(by, `/booking/slots?employee_id=${barber.id}&date=${bookingDate}`)).map(
        (slot: Body) => slot.starts_at,
      ),
    reaches: (id: string | null, state: string) =>
      expect.poll(async () => (await get(undefined, `/transactions/${id}`)).state).toBe(state),
    async said(by: TestUser): Promise<string[]> {
      const [chat] = await get(by, '/chat/chats/list/my');
      return chat === undefined
        ? []
        : (await get(by, `/chat/chats/messages?id=${chat.id}`)).map(({ text }: Body) => text);
    },
  };
}
