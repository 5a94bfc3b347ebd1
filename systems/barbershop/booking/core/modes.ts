import type { ShopMode } from '../../contracts/account-forms.ts';

/** Undefined until authen, which stores the mode, has reported it. The rules of an open shop then apply. */
export type KnownMode = ShopMode | undefined;

interface ModeRules {
  /** An outcome is marked only after the start, and a customer cancels only before it. */
  readonly followsClock: boolean;
  /** The hours of a mailbox and of a network are limited, and the requests of accounts count. */
  readonly limitsVisitors: boolean;
  /** A deletion removes the person, and keeps their visits. */
  readonly keepsBooks: boolean;
}

export function rulesOfMode(mode: KnownMode): ModeRules {
  const isManaged = mode === 'managed';
  return { followsClock: isManaged, limitsVisitors: isManaged, keepsBooks: isManaged };
}
