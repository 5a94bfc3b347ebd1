import { ServiceProcess } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { resolveTopology } from '../../../src/operations/topology/index.ts';
import barbershop from '../system.ts';
import { singleInstances } from '../testing/barbershop.ts';
import { openBarbershopFixture, signUpAndSignIn } from '../testing/stage.ts';

const stage = openBarbershopFixture({ isLab: false, instances: singleInstances });

it('trusts a gateway that is added later and sends it revocations', async () => {
  const { shop, anna, carl } = stage();
  const signOut = ({ headers }: typeof anna) =>
    shop.ask('POST', '/authen/authen/signout', undefined, headers);
  await signOut(carl);
  const { gateway } = resolveTopology({ systems: [barbershop] });
  const env = {
    HOLDFAST_REGISTRY: `http://${shop.addressOf('registry')}`,
    CLUSTER_KEY: await shop.clusterKey(),
    // The user's token is not forwarded, so a service must trust this gateway's identity token.
    HOLDFAST_ROUTES: JSON.stringify({ ...gateway, defaults: { forwardToken: false } }),
  };
  const second = await new ServiceProcess('src/servers/gateway/main.ts', { env }).start();
  onTestFinished(async () => void (await second.stop()));
  await second.line(/registered/);
  const status = async ({ headers }: typeof anna, path = '/chat/chats/list/my') =>
    (await second.ask('GET', path, undefined, headers)).status;
  expect(await status(anna)).toBe(200);

  // Now only the gateway can refuse a token.
  const dora = await signUpAndSignIn(stage(), 'dora');
  await signOut(dora);
  await shop.halt('chat');
  expect([await status(dora), await status(carl), await status(anna)]).toEqual([401, 401, 503]);
});
