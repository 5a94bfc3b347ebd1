import type { Ledger } from '../durable/ledger.ts';
import type { Peers } from '../peers/peers.ts';

/**
 * Whether this replica is new, and has asked for the state of a store. That store's members will replace its
 * initial ones, which must therefore not spread: they may name addresses that the store has never had.
 */
export function areInitialMembersProvisional({ state }: Ledger, peers: Peers): boolean {
  return state.claims.stable.size === 0 && peers.some(({ receiving }) => receiving.wantsWhole);
}
