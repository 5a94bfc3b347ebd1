import type { Greeting, Verdict, VerdictMessage } from '../../messages.ts';
import { hasMemberNeverStarted, isMemberRemoved, isMemberRemovedByOperator } from '../data/members.ts';
import type { State } from '../data/state.ts';
import type { Ledger } from '../durable/ledger.ts';

/**
 * Decides whether to exchange records with the replica that has sent a greeting from an address. Its data
 * plays no part in that, because any two states can be merged. It only has to be the member at its address,
 * so that collection waits for it.
 */
export function decideVerdict(
  { state, group }: Pick<Ledger, 'state' | 'group'>,
  address: string,
  greeting: Pick<Greeting, 'group' | 'node'> | undefined,
): Verdict {
  if (greeting === undefined || greeting.group !== group) return 'foreign';

  const member = state.members.get(address);
  if (member === undefined) return 'rejoin';
  if (isMemberRemovedByOperator(member)) return 'fenced';
  if (isMemberRemoved(member)) return 'rejoin';
  return hasMemberNeverStarted(member) || member.binding.node === greeting.node ? 'open' : 'rejoin';
}

/** `presenceBy` tells a fenced replica when it was removed. */
export function verdictMessageFor({ members }: State, address: string, verdict: Verdict): VerdictMessage {
  return { verdict, presenceBy: members.get(address)?.presence.by };
}
