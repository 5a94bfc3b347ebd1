import { defineSaga, defineTwoPhaseCommit, HoldfastError } from 'holdfast';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { defineTransactionRoute, type RouteCaller } from 'holdfast/transactions';
import { z } from 'zod';
import { UrlIdSchema, urlParameterSchema } from '../contracts/schemas.ts';
import { limits } from '../limits.ts';
import { lastOwnerError } from '../responses.ts';
import { UserDeletion } from './wire.ts';

const now = defineTwoPhaseCommit('delete-account', {
  input: UserDeletion,
  participants: ['authen', 'chat', 'booking'],
});

// The deletion has already been accepted, so a step is retried through an outage instead of failing.
const at = (service: string) => ({ service, attemptsMax: Number.POSITIVE_INFINITY });

const later = defineSaga('delete-account-later', UserDeletion)
  .remote('deactivate', at('authen'))
  .remote('stop-bookings', at('booking'))
  .remote('hide-chats', at('chat'))
  .sleep('grace', ({ input }) => (input.graceS ?? 0) * 1_000)
  .remote('erase-appointments', { service: 'booking', pivot: true })
  .remote('erase-chats', { service: 'chat' })
  .remote('erase-account', { service: 'authen' });

const Query = z.object({
  mode: urlParameterSchema(z.string()).default('2pc'),
  grace_s: urlParameterSchema(z.string()).default('0'),
});

const isAdmin = ({ user, isLab }: RouteCaller): boolean => isLab || user?.claims.user_type === 'admin';

/** `DELETE /accounts/:id`, which the gateway coordinates. */
export default defineTransactionRoute({
  transactions: [now, later],
  alsoShow: ['booking'],
  mayCancel: isAdmin,
  async start(request, context) {
    const { user, isLab, params, query } = request;
    if (!isAdmin(request) && user?.id !== params.id)
      throw new HoldfastError('permission_denied', 'You are not allowed to do that.');
    const userId = UrlIdSchema.parse(params.id);
    if (userId === 0) throw new HoldfastError('not_found', 'User not found.');
    const by = isLab ? undefined : { id: Number(user?.id), session: user?.claims.session };
    const { mode, grace_s: grace } = Query.parse(query);
    if (mode === 'saga') {
      const graceS = graceIn(grace);
      if (isAdmin(request)) await refuseLastOwner(userId, context);
      return { transaction: later, input: { userId, by, graceS } };
    }
    if (mode !== '2pc') throw invalid('mode must be 2pc or saga.');
    // Ignoring `grace_s` would delete at once an account that the caller expects to be able to restore.
    if (query.grace_s !== undefined) throw invalid('grace_s needs mode=saga.');
    return { transaction: now, input: { userId, by } };
  },
});

/** A saga is accepted before its first step can refuse. If authen is down now, that step still does. */
async function refuseLastOwner(id: number, { calls, env }: ServiceContext): Promise<void> {
  const response = await calls
    .request('authen', {
      method: 'POST',
      path: '/rpc/isLastOwner',
      headers: keyHeaders(env.clusterKey),
      body: JSON.stringify({ id }),
      timeoutMs: limits.optionalCallTimeoutMs,
    })
    .catch(() => undefined);
  if (response?.status === 200 && response.json() === true) throw lastOwnerError();
}

function graceIn(text: string): number {
  if (/^\d+(\.\d+)?$/.test(text) && Number(text) <= limits.graceSMax) return Number(text);
  throw invalid(`grace_s must be a number of seconds from 0 to ${limits.graceSMax} (90 days).`);
}

const invalid = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);
