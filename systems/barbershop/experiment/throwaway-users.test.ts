import Fastify from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { ThrowawayUsers } from './throwaway-users.ts';

it.each(['signup', 'signin'])('removes an account whose %s took effect but timed out', async (late) => {
  const requests = [];
  const gateway = Fastify().addHook('onRequest', ({ method, url }, reply) => {
    requests.push(`${method} ${url}`);
    reply.send({ user_id: 7, token: 'token' });
  });
  const address = await gateway.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => gateway.close());

  const users = new ThrowawayUsers({
    addressOf: () => address,
    send: async ({ url }) => ({ status: url.endsWith(late) ? 504 : 201, body: {} }),
  });
  await expect(users.create('Lee', 'employee')).rejects.toThrow('504');
  await users.removeAll();

  expect(requests).toContain('DELETE /authen/users/delete/7');
});
