import type { ShopMode } from '../contracts/account-forms.ts';

export interface ChatUser {
  readonly id: number;
  readonly firstName: string;
  readonly lastName: string;
  /** The user's type: `customer`, `employee` or `admin`. */
  readonly userType: string;
  /** Tokens that name another session are invalid. */
  readonly session: number;
  /** The shop's mode when the user was looked up. An authen of release 0.5.0 does not report it. */
  readonly shopMode?: ShopMode | undefined;
}
