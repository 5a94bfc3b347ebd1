import type { Prng } from '../../../foundation/std/index.ts';
import type { HandshakeVerdictMessage, JoinRequest } from '../messages.ts';
import type { ReplicaEffect } from './events.ts';
import type { PeerHandshake } from './handshake.ts';
import type { JournaledState } from './ledger.ts';
import type { PeerState } from './peer.ts';

export interface PeerReplicationOptions {
  readonly ledger: JournaledState;
  readonly reception: PeerHandshake;
  readonly antiEntropyMs: number;
  readonly prng: Prng;
  readonly emit: (effect: ReplicaEffect) => void;
  readonly onJoin: (peer: PeerState, join: JoinRequest) => void;
  readonly onVerdict: (peer: PeerState, verdict: HandshakeVerdictMessage, nowMs: number) => void;
}
