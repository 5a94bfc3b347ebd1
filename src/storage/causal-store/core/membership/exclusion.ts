import type { Peers } from '../peers/peers.ts';
import type { OwnRemoval } from './own-removal.ts';

/**
 * Tells an operator why a replica exchanges records with none of the peers that it reaches, and what to do.
 * Undefined if it does exchange records, or reaches no peer.
 */
export function describeExclusion(peers: Peers, ownRemoval: OwnRemoval): string | undefined {
  if (peers.hasOpen) return undefined;
  const reached = [...peers].filter(
    (peer) => peer.connection.isUp && ownRemoval.verdictOf(peer) !== undefined,
  );

  const fencing = reached.find((peer) => ownRemoval.verdictOf(peer) === 'fenced');
  if (fencing !== undefined) {
    return `${fencing.address} reports that this replica was removed. Add it to the view, or restart it.`;
  }

  const refusing = reached.find((peer) => ownRemoval.verdictOf(peer) !== 'open');
  if (refusing === undefined) return undefined;
  if (ownRemoval.verdictOf(refusing) === 'foreign') {
    return `${refusing.address} belongs to another store or protocol version. Check the members' addresses.`;
  }
  if (refusing.handshake.verdictSent === 'fenced') {
    return `This replica has removed ${refusing.address}. To join it again, add it to the view here.`;
  }
  return (
    `${refusing.address} accepts no records from this replica until it has admitted it. ` +
    'If this lasts, check that both have free disk space, and read the log of that replica.'
  );
}
