import { expect, it } from 'vitest';
import { badTokens } from '../authen/testing/bad-tokens.ts';
import { expectedBadTokenResponse, expectResponses } from '../testing/rows.ts';
import { describeOpenShop, signIn, signUpAndSignIn, testUserFirstAndLastName } from '../testing/stage.ts';
import { authenGatewayAcceptance } from './testing/authen.ts';
import { userChangeGatewayAcceptance } from './testing/changes.ts';
import { chatGatewayAcceptance, collectRejectedWebSocketFrames, startTestChat } from './testing/chat.ts';
import { upstreamOutageAcceptance } from './testing/refusal.ts';
import { gatewayAndRegistryAcceptance } from './testing/servers.ts';

describeOpenShop('a healthy shop', { isLab: false, instances: { booking: 1 } }, [
  accountAcceptance,
  chatGatewayAcceptance,
  gatewayAndRegistryAcceptance,
  userChangeGatewayAcceptance,
]);
describeOpenShop('a shop with outages', { isLab: false, instances: { chat: 2, booking: 1 } }, [
  upstreamOutageAcceptance,
]);

function accountAcceptance(stage) {
  authenGatewayAcceptance(stage);

  it('rejects every kind of invalid token over HTTP and WebSocket', async () => {
    const { shop, anna, ben } = stage();
    const { url } = await startTestChat(stage());
    const bad = await badTokens(shop.databaseOf('authen'), anna.token, ben.id);
    for (const [what, token] of bad) {
      const headers = { authorization: `Bearer ${token}` };
      const refused = [what, ...expectedBadTokenResponse] as const;
      const answers = await Promise.all(
        ['/authen/utilities/check?user_id=1', '/chat/chats/list/my'].map((path) =>
          shop.ask('GET', path, undefined, headers),
        ),
      );
      for (const { status, body } of answers) expect([what, status, body]).toEqual(refused);
      expect([what, await collectRejectedWebSocketFrames(url, headers)]).toEqual([
        what,
        'error: Invalid auth. credentials.',
      ]);
    }
  });

  it('promotes a user with the admin command', async () => {
    const { shop } = stage();
    const before = await signUpAndSignIn(stage(), 'gina');
    expect(await shop.run('admin', 'nobody')).toMatchObject({
      code: 1,
      text: expect.stringContaining('nobody has not signed up yet'),
    });
    expect((await shop.run('admin')).code).toBe(2);
    expect(await shop.run('admin', 'gina')).toEqual({
      code: 0,
      text: 'gina is an admin now, and has to sign in again.',
    });
    await expectResponses(stage(), '/authen', before.headers, [
      ['GET', '/users/list/all', ...expectedBadTokenResponse],
    ]);
    const { id, headers } = await signIn(stage(), 'gina');
    const gina = { id, user_type: 'admin', username: 'gina', ...testUserFirstAndLastName, rating: '0.0' };
    await expectResponses(stage(), '/authen', headers, [
      ['GET', '/users/list/all', 200, expect.arrayContaining([gina])],
    ]);
    // Internal routes are not reachable through the gateway.
    for (const path of ['admins/ben', 'changes?after=0']) {
      const method = path.startsWith('admins') ? 'PUT' : 'GET';
      const { status } = await shop.ask(method, `/authen/_holdfast/${path}`, undefined, headers);
      expect([path, status]).toEqual([path, 404]);
    }
  });
}
