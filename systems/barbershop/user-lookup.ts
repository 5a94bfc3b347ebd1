import { createClient } from '@connectrpc/connect';
import { HoldfastError } from 'holdfast';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { ShopMode } from './contracts/account-forms.ts';
import { Authen } from './contracts/gen/authen_pb.js';
import { limits } from './limits.ts';

export interface ChatUser {
  readonly id: number;
  readonly firstName: string;
  readonly lastName: string;
  /** The user's type: `customer`, `employee` or `admin`. */
  readonly userType: string;
  /** Tokens that name another session are invalid. */
  readonly session: number;
  /** The shop's mode when the user was looked up. */
  readonly shopMode: ShopMode;
}

/** Undefined for a user that does not exist. Rejects with `unavailable` if the lookup fails. */
export type UserLookup = (id: number) => Promise<ChatUser | undefined>;

/** Looks users up at authen, over gRPC. */
export function createGrpcUserLookup({ calls, env }: Pick<ServiceContext, 'calls' | 'env'>): UserLookup {
  const client = createClient(Authen, calls.transport('authen'));
  const headers = keyHeaders(env.clusterKey);
  return async (id) => {
    try {
      const options = { headers, timeoutMs: limits.checkTimeoutMs };
      const { firstName, lastName, userType, session, shopMode } = await client.check(
        { userId: id },
        options,
      );
      return {
        id,
        firstName,
        lastName,
        userType,
        session,
        shopMode: ShopMode.parse(shopMode),
      };
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'not_found') return undefined;
      const text = 'Users cannot be looked up right now: try again in a moment.';
      throw new HoldfastError('unavailable', text, { cause: error, retryAfterMs: 1_000 });
    }
  };
}
