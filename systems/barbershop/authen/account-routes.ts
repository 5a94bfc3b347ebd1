import type { FastifyInstance } from 'fastify';
import type { ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import type { Authen } from './authen.ts';
import { checkPassword, checkRegistration, fieldsOf } from './core/fields.ts';

/** Registers the routes for sign-up, sign-in and managing one's own account. */
export function accountRoutes(app: FastifyInstance, authen: Authen, context: ServiceContext): void {
  const { accounts, callers, addressOf } = authen;

  app.post('/authen/signup', async ({ body }, reply) => {
    const checked = checkRegistration(body);
    if (!checked.ok) return reply.code(400).send(checked.problems);
    if ((await accounts.signUp(checked.value)) === undefined) {
      return reply.code(400).send({ username: ['A user with this username already exists.'] });
    }
    return reply.code(201).send({ detail: 'Successfully registered.' });
  });

  app.post('/authen/signin', async (request) => {
    const { username, password } = fieldsOf(request.body);
    if (!isText(username) || !isText(password)) throw invalidCredentials();
    const session = await accounts.signIn(username, password, addressOf(request.raw));
    if (session === undefined) throw invalidCredentials();
    return { user_id: session.user.id, token: session.token };
  });

  app.post('/authen/refresh', async ({ headers }) => {
    const { user, token } = await accounts.refresh(await callers.identify(headers));
    return { user_id: user.id, token };
  });

  app.post('/authen/password', async (request, reply) => {
    const { user } = await callers.identify(request.headers);
    const { password: from, new_password: given } = fieldsOf(request.body);
    const to = checkPassword('new_password', given);
    if (!to.ok) return reply.code(400).send(to.problems);
    const address = addressOf(request.raw);
    const change = { from: isText(from) ? from : '', to: to.value, address };
    if (!(await accounts.changePassword(user, change))) throw invalidCredentials();
    return reply.code(204).send();
  });

  app.post('/authen/signout', async ({ headers }, reply) => {
    const { user } = await callers.identify(headers);
    await accounts.signOut(user.id);
    return reply.code(204).send();
  });

  app.get('/authen/deletions', async ({ headers }) => {
    const { user } = await callers.identify(headers);
    return (await authen.users.deletionsOf(user.id)).map(({ transactionId, erasesAtMs }) => ({
      transaction_id: transactionId,
      erases_at: new Date(erasesAtMs).toISOString(),
    }));
  });

  app.put<{ Params: { username: string } }>(
    '/_holdfast/admins/:username',
    { onRequest: context.requireKey },
    async ({ params: { username } }) => {
      if (context.env.clusterKey === undefined) {
        const text = 'Without a cluster key anyone could make admins: start the service with CLUSTER_KEY.';
        throw new HoldfastError('permission_denied', text);
      }
      const admin = await accounts.makeAdmin(username);
      if (admin === undefined) throw new HoldfastError('not_found', 'User not found.');
      return { user_id: admin.id, username: admin.username };
    },
  );
}

/** Whether a value is text that a database can search for. Every username is such a text. */
const isText = (given: unknown): given is string =>
  typeof given === 'string' && given.isWellFormed() && !given.includes('\0');

const invalidCredentials = (): HoldfastError =>
  new HoldfastError('invalid_argument', 'Invalid credentials.');
