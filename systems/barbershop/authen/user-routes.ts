import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast/std';
import { firstOf, idIn } from '../requests.ts';
import type { Authen } from './authen.ts';
import { ratingTenths } from './core/numbers.ts';
import type { User } from './users.ts';

interface ListQuery {
  readonly Querystring: { readonly after?: string | readonly string[] };
}

interface RatingQuery {
  readonly Querystring: {
    readonly user_id?: string | readonly string[];
    readonly new_rating?: string | readonly string[];
  };
}

/** Registers the routes that list, rate and delete users. */
export function userRoutes(app: FastifyInstance, { users, accounts, callers }: Authen): void {
  for (const path of ['/users/list/employee', '/list/employee']) {
    app.get<ListQuery>(path, async ({ query }) => {
      const employees = await users.list(afterIn(query.after), 'employee');
      return employees.map(({ id, ...user }) => ({ id, ...namesOf(user), rating: ratingOf(user) }));
    });
  }

  app.get<ListQuery>('/users/list/all', async ({ headers, query }) => {
    await callers.requireAdmin(headers);
    return (await users.list(afterIn(query.after))).map((user) => ({
      id: user.id,
      user_type: user.userType,
      username: user.username,
      ...namesOf(user),
      rating: ratingOf(user),
    }));
  });

  app.patch<RatingQuery>('/users/patch/rating', async ({ headers, query }) => {
    const caller = callers.isLab ? undefined : (await callers.identify(headers)).user;
    const [id, rating] = [firstOf(query.user_id), firstOf(query.new_rating)];
    if (id === '' || rating === '') {
      throw new HoldfastError('invalid_argument', 'Both user_id and new_rating are required.');
    }
    const tenths = ratingTenths(rating);
    if (typeof tenths === 'string') throw new HoldfastError('invalid_argument', tenths);
    const user = await users.find(idIn(id) ?? 0);
    if (user === undefined) throw notFound();
    if (user.id === caller?.id && user.userType === 'employee') {
      throw new HoldfastError('permission_denied', 'You cannot rate yourself.');
    }
    const rated = await users.rate(user.id, tenths);
    if (rated === undefined) throw new HoldfastError('permission_denied', 'This is invalid transaction.');
    return { message: 'Rating updated successfully.', new_rating: rated.ratingTenths / 10 };
  });

  app.delete<{ Params: { id: string } }>('/users/delete/:id', async ({ headers, params }, reply) => {
    const id = idIn(params.id) ?? 0;
    await callers.requireUser(headers);
    if ((await users.find(id)) === undefined) throw notFound();
    await callers.requireAdmin(headers, id);
    if (!(await accounts.remove(id))) throw notFound();
    return reply.code(204).send();
  });
}

export const namesOf = ({ firstName, lastName }: Pick<User, 'firstName' | 'lastName'>) => ({
  first_name: firstName,
  last_name: lastName,
});

const ratingOf = ({ ratingTenths: tenths }: Pick<User, 'ratingTenths'>): string => (tenths / 10).toFixed(1);

const notFound = (): HoldfastError => new HoldfastError('not_found', 'User not found.');

function afterIn(given: string | readonly string[] | undefined): number {
  if (given === undefined) return 0;
  const id = idIn(firstOf(given));
  if (id !== undefined) return id;
  throw new HoldfastError('invalid_argument', 'after must be the id of a user.');
}
