import type { PeerReplication } from './exchange.ts';
import type { OwnPresence } from './own-presence.ts';

/**
 * Tells an operator why a replica exchanges records with none of the peers that it reaches, and what to do.
 * Undefined if it does exchange records, or reaches no peer.
 */
export function describeExclusion(exchange: PeerReplication, presence: OwnPresence): string | undefined {
  if (exchange.hasOpen) return undefined;
  const reached = [...exchange.peers].filter(({ isUp, verdict }) => isUp && verdict !== undefined);

  const fencing = reached.find(({ verdict }) => presence.judgementIn(verdict) === 'fenced');
  if (fencing !== undefined) {
    return `${fencing.address} reports that this replica was removed. Add it to the view, or restart it.`;
  }

  const refusing = reached.find(({ verdict }) => verdict?.judgement !== 'open');
  if (refusing === undefined) return undefined;
  if (refusing.verdict?.judgement === 'foreign') {
    return `${refusing.address} belongs to another store or protocol version. Check the members' addresses.`;
  }
  if (refusing.judgement === 'fenced') {
    return `This replica has removed ${refusing.address}. To join it again, add it to the view here.`;
  }
  return (
    `${refusing.address} accepts no records from this replica until it has admitted it. ` +
    'If this lasts, check that both have free disk space, and read the log of that replica.'
  );
}
