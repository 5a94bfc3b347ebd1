import type { Prng } from '../../../foundation/std/index.ts';
import type { HandshakeVerdictMessage, ReplicaJoinRequest } from '../messages.ts';
import type { ReplicaEffect } from './events.ts';
import type { PeerHandshake } from './handshake.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { PeerState } from './peer.ts';

export interface PeerReplicationOptions {
  readonly ledger: JournaledReplicaState;
  readonly reception: PeerHandshake;
  readonly antiEntropyMs: number;
  readonly prng: Prng;
  readonly emit: (effect: ReplicaEffect) => void;
  readonly onJoin: (peer: PeerState, join: ReplicaJoinRequest) => void;
  readonly onVerdict: (peer: PeerState, verdict: HandshakeVerdictMessage, nowMs: number) => void;
}
