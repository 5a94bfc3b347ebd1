import type { ServerResponse } from 'node:http';
import type { FastifyInstance } from 'fastify';
import type { Clock } from 'holdfast/host';
import { HoldfastError } from 'holdfast/std';
import { firstOf, idIn, placeOf } from '../requests.ts';
import type { Authen } from './authen.ts';
import { namesOf } from './user-routes.ts';

interface CheckQuery {
  readonly Querystring: { readonly user_id?: string | readonly string[] };
}

/** For probes, for trying timeouts, and for other services. */
export function statusRoutes(
  app: FastifyInstance,
  { users, callers, keys }: Authen,
  { clock, sleepMs }: { readonly clock: Clock; readonly sleepMs: number },
): void {
  app.get('/utilities/status', ({ raw }, reply) => {
    const message = `The instance of authenService running on ${placeOf(raw.socket)} is alive!`;
    return reply.code(202).send({ message });
  });

  app.get('/utilities/sleepy', async (_request, reply) => {
    await sleep(clock, sleepMs, reply.raw);
    return reply.code(202).send({ message: 'You are not supposed to see this message!' });
  });

  app.get<CheckQuery>('/utilities/check', async ({ headers, query }) => {
    if (!callers.isService(headers, 'http')) await callers.requireUser(headers);
    const id = firstOf(query.user_id);
    if (id === '') throw new HoldfastError('invalid_argument', 'user_id to check was not provided.');
    const user = await users.find(idIn(id) ?? 0);
    if (user === undefined) throw new HoldfastError('invalid_argument', 'User not found.');
    return { ...namesOf(user), user_type: user.userType };
  });

  app.get('/.well-known/jwks.json', () => keys.publicKeys);
}

/** Sleeps until the time is over or the client has disconnected. */
function sleep(clock: Clock, sleepMs: number, waiting: ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(sleepMs, resolve);
    waiting.once('close', () => {
      timer.cancel();
      resolve();
    });
  });
}
