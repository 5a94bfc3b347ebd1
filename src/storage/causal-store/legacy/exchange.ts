import type { Peers } from '../core/peers/peers.ts';
import type { Greeting } from '../messages.ts';

interface FormerPeer {
  readonly address: string;
  readonly isUp: boolean;
  readonly greeting: Omit<Greeting, 'applied'> | undefined;
}

/** What a checker that was written for 0.9.0 reads from `store.replica.exchange`. */
export interface FormerExchange {
  readonly peers: Iterable<FormerPeer>;
  readonly hasOpen: boolean;
  peer(address: string): FormerPeer | undefined;
}

export function formerExchangeOf(current: Peers): FormerExchange {
  const peers = [...current].map(({ address, connection, handshake }) => ({
    address,
    isUp: connection.isUp,
    greeting: handshake.greeting,
  }));
  return {
    peers,
    hasOpen: current.hasOpen,
    peer: (address) => peers.find((each) => each.address === address),
  };
}
