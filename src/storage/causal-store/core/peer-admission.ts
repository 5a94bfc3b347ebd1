import type { HandshakeVerdict, HandshakeVerdictMessage, PeerHandshakeMessage } from '../messages.ts';
import { isNodeJoinedBy } from './joining-node.ts';
import {
  compareMembershipVersions,
  hasMemberNeverStarted,
  highestMembershipWriteRank,
  isMemberExplicitlyBound,
  type ReplicaMember,
} from './members.ts';
import type { ReplicaIdentity } from './notes.ts';
import type { PeerState } from './peer.ts';
import type { CausalRecordId } from './record.ts';
import type { State } from './state.ts';
import { versionVectorEntryOf, versionVectorIncludesRecord } from './vector.ts';

/**
 * Decides whether to accept records from a replica that has sent its handshake message. It must be a member,
 * and still have every record that it ever reported as applied, because tombstones may have been collected on
 * the basis of those reports.
 */
export function decidePeerAdmission(
  { state, group }: { readonly state: State; readonly group: number },
  peer: PeerState,
  /** Whether a replica is connected from that address now. */
  isThere: (address: string) => boolean,
): HandshakeVerdict {
  const { address, greeting, forgotten } = peer;
  if (greeting === undefined || greeting.group !== group) return 'foreign';
  const member = state.members.get(address);
  if (member === undefined || !member.presence.present) {
    if (member !== undefined && wasRemoved(state, member, greeting)) return 'fenced';
    if (member !== undefined && hasJoinedUnawareOfRemoval(state, member, peer)) return 'fenced';
    if (!hasMoved(state, greeting, isThere)) return 'rejoin';
  } else {
    if (hasMemberNeverStarted(member)) return 'open';
    if (member.binding.node !== greeting.node) return 'rejoin';
  }
  return forgotten !== undefined || isOutrankedByLostIncarnation(state, greeting) ? 'restored' : 'open';
}

/**
 * Whether the node's current incarnation is one that never knew the peer's, because a restore has lost it.
 * The peer can fetch the lost records, but its claims would never count, so no tombstone would be collected.
 */
function isOutrankedByLostIncarnation(
  { nodes, claims }: State,
  { node, origin }: PeerState['greeting'] & {},
): boolean {
  const current = nodes.current(node);
  if (current === undefined || current === origin || nodes.nodeOf(origin) === undefined) return false;
  return claims.covered(current, claims.latest(current), origin) === 0;
}

/**
 * Whether the peer was removed from the membership, and so stays out until it is added again or restarted.
 * This applies to the incarnation that was removed, or to its successor if it was admitted concurrently.
 */
function wasRemoved(
  state: State,
  { binding }: ReplicaMember,
  { node, origin, start }: PeerState['greeting'] & {},
): boolean {
  if (binding.node === origin) return true;
  if (binding.node !== node) return false;

  const current = state.nodes.current(node);
  return current === undefined ? start === 1 : current === origin;
}

/**
 * Whether the removed incarnation has completed a join that did not know of the removal, and has not
 * restarted since. A join ends with a new incarnation, which the removal could not name.
 */
function hasJoinedUnawareOfRemoval(state: State, { binding }: ReplicaMember, peer: PeerState): boolean {
  if (binding.node === undefined || peer.greeting?.start !== 1) return false;
  return isNodeJoinedBy(peer.greeting.node, binding.node) && hasMissedOwnViewChange(state, peer);
}

/** Whether the peer has records of this store, but not the last one that added or removed its address. */
export function hasMissedOwnViewChange(state: State, { address, appliedAtHandshake }: PeerState): boolean {
  const change = state.members.get(address)?.presence.by;
  if (change?.rank !== highestMembershipWriteRank || appliedAtHandshake === undefined) return false;
  if (versionVectorIncludesRecord(appliedAtHandshake, change)) return false;

  return [...appliedAtHandshake.keys()].some((origin) => state.applied.has(origin));
}

/**
 * Detects a member's disk that connects from a new address while no replica is at its old one. The record
 * that announces the move has yet to arrive. Such a member needs no readmission, because if all members moved
 * at once, none could readmit the others.
 */
function hasMoved(
  state: State,
  { node }: PeerState['greeting'] & {},
  isThere: (at: string) => boolean,
): boolean {
  const from = state.members.present().find(({ binding }) => binding.node === node);
  return from !== undefined && !isThere(from.address);
}

/**
 * Returns a record that the peer once reported as applied, but that is missing from the version vector in its
 * handshake message.
 */
export function findRecordLostByPeer(
  state: State,
  greeting: PeerHandshakeMessage,
): CausalRecordId | undefined {
  for (const { origin, node } of state.nodes.lives) {
    if (node !== greeting.node) continue;
    const sequence = state.claims.latest(origin);
    if (sequence > versionVectorEntryOf(greeting.applied, origin)) return { origin, sequence };
  }
  return undefined;
}

export function buildHandshakeVerdict(
  state: State,
  { address, judgement = 'foreign', forgotten }: PeerState,
): HandshakeVerdictMessage {
  const member = state.members.get(address);
  return {
    judgement,
    forgotten: judgement === 'restored' ? forgotten : undefined,
    listed: state.members.has(address),
    presenceBy: member?.presence.by,
    bindingBy: member?.binding.by,
  };
}

/**
 * Whether this replica really lacks the records that a peer says it has lost. The peer may have compared this
 * replica's newer progress report with its older handshake message. By causality, a replica that has a
 * progress report also has every record that the report covers.
 */
export function hasLostAcknowledgedRecords(state: State, { forgotten }: HandshakeVerdictMessage): boolean {
  return forgotten === undefined || !versionVectorIncludesRecord(state.applied, forgotten);
}

/**
 * Whether only one of the two replicas knows the other as a member. If no third replica is reachable, the
 * unaware replica was offline while the other was admitted, and can learn of that admission only by joining.
 */
export function isMembershipOneSided(
  ofOther: HandshakeVerdict | undefined,
  byOther: HandshakeVerdictMessage | undefined,
): boolean {
  return ofOther === 'rejoin' && byOther?.judgement === 'open';
}

/**
 * Whether this replica knows the peer's node, and knows that it was removed, replaced or restored. Its
 * snapshot can have keys whose tombstones were collected since.
 */
export function isPeerKnownStale(state: State, { greeting, judgement }: PeerState): boolean {
  return judgement !== 'open' && greeting !== undefined && state.nodes.current(greeting.node) !== undefined;
}

/** Whether a connected peer says that this replica was removed, or a member says that it was restored. */
export function isReportedStaleBy(state: State, { isUp, judgement, verdict }: PeerState): boolean {
  if (!isUp || verdict === undefined) return false;
  if (verdict.judgement === 'fenced') return true;
  return (
    judgement === 'open' && verdict.judgement === 'restored' && hasLostAcknowledgedRecords(state, verdict)
  );
}

/**
 * Whether the peer shares a history with this replica, but was admitted as a node that is unknown here. If
 * that lasts, the replicas have split into groups between which no record passes, and this one has to join
 * the peer's. If neither knows the other's node, the one with the higher address joins.
 */
export function isInSeparateGroup(state: State, own: ReplicaIdentity, peer: PeerState): boolean {
  const { greeting, judgement, verdict } = peer;
  if (greeting === undefined || verdict === undefined || judgement !== 'rejoin') return false;

  const hasHeardOfThisAddress = verdict.bindingBy !== undefined && verdict.bindingBy.origin !== '';
  if (isPeerKnownStale(state, peer) || !hasHeardOfThisAddress) return false;

  return verdict.judgement === 'open' || (verdict.judgement === 'rejoin' && peer.address < own.address);
}

/**
 * Whether to obey a peer's demand to rejoin. The demand is ignored if this replica should admit the peer
 * instead, or if the peer has not yet heard that this replica was admitted. With `isLost` it is obeyed
 * anyway: no peer has heard of the admission despite waiting, so the admitting replica may have lost its
 * disk.
 */
export function mustReplicaRejoinCluster(
  state: State,
  own: ReplicaIdentity,
  other: string,
  verdict: HandshakeVerdictMessage,
  isLost: boolean,
): boolean {
  if (verdict.judgement === 'restored') return hasLostAcknowledgedRecords(state, verdict);
  if (verdict.judgement !== 'rejoin') return false;
  const mine = state.members.get(own.address);
  if (mine === undefined || !mine.presence.present) return true;
  // This replica's own membership state confirms that its address is bound to another node, or to no node.
  if (!hasMemberNeverStarted(mine) && mine.binding.node !== own.node) return true;
  if (isLost) return true;
  const theirs = state.members.get(other);
  const isInvited = theirs?.presence.present === true && !hasMemberNeverStarted(theirs);
  if (isInvited && !verdict.listed && verdict.presenceBy === undefined) return false;
  if (!isMemberExplicitlyBound(mine)) return true;
  return (
    verdict.bindingBy !== undefined && compareMembershipVersions(verdict.bindingBy, mine.binding.by) > 0
  );
}
