import { expect, it } from 'vitest';
import { bookingTimeAt, createBookingTestClient } from '../testing/booking.ts';
import { describeOpenShop } from '../testing/stage.ts';
import { authenGatewayAcceptance } from './testing/authen.ts';
import { chatGatewayAcceptance } from './testing/chat.ts';
import { upstreamOutageAcceptance } from './testing/refusal.ts';
import { gatewayAndRegistryAcceptance } from './testing/servers.ts';

describeOpenShop('a healthy lab', { isLab: true, instances: { chat: 2, booking: 1 } }, [
  trustedUserAcceptance,
  chatGatewayAcceptance,
  gatewayAndRegistryAcceptance,
]);
describeOpenShop('a lab with outages', { isLab: true, instances: { chat: 1, booking: 1 } }, [
  upstreamOutageAcceptance,
]);

/** With AUTH=lab, the services trust X-User. */
function trustedUserAcceptance(stage) {
  authenGatewayAcceptance(stage);

  it('logs a warning in every service that authentication is off', () => {
    for (const service of ['registry', 'authen', 'chat', 'booking'])
      expect(stage().shop.log).toMatch(new RegExp(`WARN service=${service} .*AUTH=lab: ANY CLIENT `));
  });

  it('books for the user in X-User, and lets any caller delete an account', async () => {
    const { newUser, newBarber, book, act, ask, reaches } = createBookingTestClient(stage);
    const anna = await newUser();
    const ben = await newBarber();
    expect((await ask(undefined, 'GET', '/booking/appointments')).status).toBe(403);
    expect((await act(ben, (await book(anna, ben, bookingTimeAt(10))).body, 'decline')).status).toBe(200);
    expect((await ask(undefined, 'DELETE', `/accounts/${anna.id}`)).status).toBe(204);
    const { body } = await ask(ben, 'DELETE', `/accounts/${ben.id}?mode=saga&grace_s=600`);
    expect((await ask(undefined, 'POST', `/transactions/${body.transaction_id}/cancel`)).status).toBe(202);
    await reaches(body.transaction_id, 'aborted');
  });
}
