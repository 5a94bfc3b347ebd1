/**
 * Resolves which of several connections between two processes becomes the link. The process with the smaller
 * address is the arbiter and numbers its decisions (adoptions); the follower keeps the highest number. Both
 * thus keep the same connection, regardless of which side dialled and of reordering.
 *
 * The arbiter must distinguish a simultaneous dial (a duplicate) from a redial by a peer that lost the link
 * (which must win, even if the old connection still looks alive). The follower therefore sends the last
 * adoption it saw. If that is the current one it has lost the link, because a process with a link does not
 * dial.
 *
 * Incarnations are unordered: a connection with another session counts as newer, because a restarted peer
 * must not wait for its old connection to time out. An older incarnation at the same address that still runs,
 * or whose packets arrive late, can thus displace a newer one, which redials and takes the link back. The
 * operator must ensure that only one incarnation has an address at a time.
 *
 * Invariant: of two connections with the same peer session, both sides prefer the one adopted later.
 */
export interface ChosenConnectionId {
  /** The id of the peer's incarnation (its session). */
  readonly session: string;
  /**
   * The connection's sequence number. The side with the smaller address increments it each time it chooses a
   * connection as the link.
   */
  readonly number: number;
}

export function isDuplicateConnectionArbiter(own: string, peer: string): boolean {
  return own < peer;
}

/**
 * Whether the arbiter (the side with the smaller address) chooses an authenticated connection as the link.
 * `seen` is the number of the last choice that the other side saw, or 0.
 */
export function shouldAdoptConnection(
  present: ChosenConnectionId | undefined,
  candidate: { session: string; seen: number },
): boolean {
  if (present === undefined || present.session !== candidate.session) return true;
  return candidate.seen >= present.number;
}

/**
 * Whether the process with the larger address switches to a connection that the other one, the arbiter, has
 * chosen as the link.
 */
export function shouldSwitchConnection(
  seen: ChosenConnectionId | undefined,
  adopted: ChosenConnectionId,
): boolean {
  return seen === undefined || seen.session !== adopted.session || adopted.number > seen.number;
}

/**
 * Returns the number of the last connection that this incarnation of the deciding peer chose as the link. The
 * other side reports that number back in the handshake.
 */
export function lastSeenConnectionNumber(seen: ChosenConnectionId | undefined, session: string): number {
  return seen?.session === session ? seen.number : 0;
}
