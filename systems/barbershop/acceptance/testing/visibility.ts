import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { RecordingChatClient } from '../../load/chatter.ts';
import { bookingDate, bookingTimeAt, createBookingTestClient } from '../../testing/booking.ts';
import { type BarbershopFixture, testPassword } from '../../testing/stage.ts';

const participants = ['authen', 'chat', 'booking'];

/**
 * Tests atomic visibility. The test acts as the coordinator, so that it can pause between one participant's
 * commit and the next. It must run alone, because the last commit has to end before the deadlines of the
 * waiting requests. The shortest is chat's lookup of a user, after which chat responds 503.
 */
export function atomicVisibilityAcceptance(stage: () => Pick<BarbershopFixture, 'shop' | 'isLab'>): void {
  const { newUser, newBarber, book, act, ask, get, reaches } = createBookingTestClient(stage);

  async function send(service: string, phase: string, id: string, userId: number): Promise<void> {
    const { shop } = stage();
    const step = { coordinator: 'test', log: id, id, step: service, action: 'delete-account', phase };
    const response = await fetch(`http://${shop.addressOf(`${service}-1`)}/_holdfast/participant/v1`, {
      method: 'POST',
      headers: { 'x-holdfast-key': await shop.clusterKey() },
      body: JSON.stringify({ ...step, input: { userId }, mayRefuse: true }),
    });
    expect(await response.json()).toMatchObject({ type: 'done' });
  }

  it.each(participants)(
    'no service shows the data of a user once %s has committed the deletion',
    async (first) => {
      const anna = await newUser();
      const ben = await newBarber();
      const appointment = (await book(anna, ben, bookingTimeAt(10))).body;
      await act(ben, appointment, 'decline');
      await reaches(appointment.transaction_id, 'aborted');
      const [chat] = await get(ben, '/chat/chats/list/my');
      const url = `ws://${stage().shop.gateway}/chat/chat/${chat.identifier}`;
      const open = new RecordingChatClient(url, anna.headers);
      await open.hears('has joined');
      const id = randomBytes(16).toString('hex');
      for (const service of participants) await send(service, 'prepare', id, ben.id);
      await send(first, 'commit', id, ben.id);

      open.say('Are you there?');
      const replay = new RecordingChatClient(`${url}?after=0`, anna.headers);
      const statusOf = async (...request: Parameters<typeof ask>) => (await ask(...request)).status;
      const seen = Promise.all([
        statusOf(undefined, 'POST', '/authen/authen/signin', {
          username: ben.username,
          password: testPassword,
        }),
        statusOf(anna, 'GET', `/authen/utilities/check?user_id=${ben.id}`),
        statusOf(ben, 'GET', '/chat/chats/list/my'),
        statusOf(ben, 'DELETE', `/authen/users/delete/${ben.id}`),
        statusOf(anna, 'GET', `/chat/chats/messages?id=${chat.id}`),
        statusOf(anna, 'POST', `/chat/chats/start?employee_id=${ben.id}`),
        statusOf(anna, 'GET', `/booking/slots?employee_id=${ben.id}&date=${bookingDate}`),
        book(anna, ben, bookingTimeAt(11)).then(({ status }) => status),
        get(anna, '/authen/list/employee').then((all) =>
          all.filter((each: { id: number }) => each.id === ben.id),
        ),
        ...['/chat/chats/list/my', '/chat/chats/overview', '/booking/appointments'].map((path) =>
          get(anna, path),
        ),
      ]);
      // Wait long enough that a request would have been served by now, had it not waited for the outcome.
      await sleep(200);
      await Promise.all(participants.map((service) => send(service, 'commit', id, ben.id)));
      expect(await seen).toEqual([400, 400, 401, 401, 404, 404, 404, 404, [], [], [], []]);
      await Promise.all([open.closed, replay.closed]);
      expect([open.messages, replay.messages]).toEqual([[], []]);
    },
  );
}
