import type { Middleware, MiddlewareContext } from 'holdfast/api';
import { refusalError } from '../responses.ts';
import { mayGrantAccess } from '../tokens.ts';
import type { SignedInUser } from './accounts.ts';
import type { AuthenContext, AuthenHandlers } from './authen.ts';
import { readShop } from './shop.ts';

type UserContext = AuthenContext & { readonly user: SignedInUser };

export const isFreshEnough = async ({ database, state, user }: UserContext): Promise<boolean> =>
  mayGrantAccess(user, (await readShop(database)).mode, state.nowMs());

const grantingOperations: readonly string[] = [
  'setEmail',
  'setMode',
  'invite',
  'reinstate',
  'passwordLink',
] satisfies (keyof AuthenHandlers)[];

/** Guards the operations whose effect would outlast a sign-out on all devices. */
export const requireFreshSession: Middleware<AuthenContext & MiddlewareContext<SignedInUser>> = async (
  context,
  next,
) => {
  const { operation, user } = context;
  if (!grantingOperations.includes(operation.name)) return next();
  if (user !== undefined && (await isFreshEnough({ ...context, user }))) return next();
  throw refusalError('fresh_session_required');
};
