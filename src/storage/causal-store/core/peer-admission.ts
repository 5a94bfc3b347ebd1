import type { HandshakeVerdict, HandshakeVerdictMessage } from '../messages.ts';
import {
  hasMemberNeverStarted,
  isMemberRemoved,
  isMemberRemovedByOperator,
  type ReplicaMember,
} from './members.ts';
import type { PeerState } from './peer.ts';
import type { State } from './state.ts';

type Greeting = NonNullable<PeerState['greeting']>;

/**
 * Decides whether to exchange records with a replica that has sent its handshake message. Its data plays no
 * part in that, because any two states can be merged. It only has to be the member at its address, so that
 * collection waits for it.
 */
export function decidePeerAdmission(
  { state, group }: { readonly state: State; readonly group: number },
  { address, greeting }: PeerState,
): HandshakeVerdict {
  if (greeting === undefined || greeting.group !== group) return 'foreign';

  const member = state.members.get(address);
  if (member === undefined) return 'rejoin';
  if (isMemberRemovedByOperator(member) && isNamedByRemoval(state, member, greeting)) return 'fenced';
  if (isMemberRemoved(member)) return 'rejoin';
  return hasMemberNeverStarted(member) || member.binding.node === greeting.node ? 'open' : 'rejoin';
}

/**
 * Whether the removal names the peer's process, which then stays out until it is added again or restarted. A
 * removal names the incarnation or, if that was not known yet, the node.
 */
function isNamedByRemoval(
  state: State,
  { binding }: ReplicaMember,
  { node, origin, start }: Greeting,
): boolean {
  if (binding.node === undefined) return false;
  if (binding.node !== node) return origin.endsWith(processPartOf(binding.node));

  const current = state.nodes.current(node);
  return current === undefined ? start === 1 : current === origin;
}

/** Half of an id. */
const processDigits = 8;

const processPartOf = (origin: string): string => origin.slice(-processDigits);

/** The id of a process's next incarnation. It ends like the present one, so that a removal covers both. */
export function nextOriginOf(origin: string, randomId: string): string {
  return randomId.slice(processDigits) + processPartOf(origin);
}

/** Replicas of 0.8.0 and earlier also read the fields besides `judgement`. */
export function buildHandshakeVerdict(
  state: State,
  { address, judgement = 'foreign' }: PeerState,
): HandshakeVerdictMessage {
  const member = state.members.get(address);
  return {
    judgement,
    forgotten: undefined,
    listed: state.members.has(address),
    presenceBy: member?.presence.by,
    bindingBy: member?.binding.by,
  };
}
