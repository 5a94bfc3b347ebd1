import { MalformedBytes, unreachable } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import {
  decodeAck,
  decodeBatch,
  decodeGreeting,
  decodeJoinRequest,
  decodePull,
  decodeVerdict,
  replicaMessageKinds,
} from '../messages.ts';
import { highestPlausibleStamp } from './data/clock.ts';
import type { ConnectionEvent, ReplicaEvent, Time } from './events.ts';
import type { ReplicaParts } from './parts.ts';
import type { Peer } from './peers/peer.ts';

type MessageEvent = Extract<ReplicaEvent, { type: 'message' }>;

/** Gives a peer's message to membership or to replication. A malformed one ends the connection. */
export function onMessage(parts: ReplicaParts, event: MessageEvent): void {
  const peer = parts.peers.get(event.from);
  if (peer?.connection.isUp !== true) return;

  try {
    routeMessage(parts, peer, event);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    parts.effects.rejectPeer(peer.address, error.message);
  }
}

function routeMessage(parts: ReplicaParts, peer: Peer, event: MessageEvent): void {
  const { kind, payload, nowMs, wallMs } = event;
  switch (kind) {
    case replicaMessageKinds.greet: {
      const greeting = decodeGreeting(payload);
      parts.handshakes.onGreeting(peer, greeting);
      parts.ownRemoval.onGreeting(peer, greeting);
      break;
    }
    case replicaMessageKinds.verdict:
      parts.joining.onVerdict(peer, decodeVerdict(payload), nowMs);
      seekMembership(parts, nowMs);
      break;
    case replicaMessageKinds.join:
      parts.admission.onJoinRequest(peer, decodeJoinRequest(payload), wallMs);
      break;
    case replicaMessageKinds.pull:
      parts.recordSender.onPull(peer, decodePull(payload));
      break;
    case replicaMessageKinds.records:
      parts.recordReceiver.onBatch(peer, decodeBatch(payload), event);
      break;
    case replicaMessageKinds.ack:
      parts.recordSender.onAck(peer, decodeAck(payload));
      parts.copies.onAck();
      break;
    default:
      throw new MalformedBytes(`A message of kind ${kind} is unknown.`);
  }
}

/** Does whatever is due to make this replica a member. */
export function seekMembership({ ownIdentity, admission, joining }: ReplicaParts, nowMs: number): void {
  ownIdentity.renewIfDue();
  admission.admitSelfIfAlone();
  joining.askIfDue(nowMs);
}

export function onConnectionChange(parts: ReplicaParts, event: ConnectionEvent): void {
  const { ledger, peers, snapshotReceiver, effects } = parts;
  const { nowMs } = event;
  if (event.type === 'paused') {
    onOwnPause(parts, event.pausedMs, nowMs);
    return;
  }

  const { address } = event;
  const peer = peers.getOrAdd(address);
  switch (event.type) {
    case 'peer-up':
      onPeerUp(parts, peer, event.startStamp, event);
      break;
    case 'peer-silent':
      onSilence(parts, peer, nowMs - event.silentMs);
      effects.report({ type: 'cut', peer: address });
      break;
    case 'peer-heard':
      onHeard(parts, peer, nowMs);
      break;
    case 'peer-down':
      peer.onDown(nowMs);
      snapshotReceiver.onPeerDown(address);
      if (!ledger.state.members.has(address)) peers.forget(address);
      break;
    default:
      unreachable(event);
  }
}

function onPeerUp(parts: ReplicaParts, peer: Peer, startStamp: number, { nowMs, wallMs }: Time): void {
  // A removal that is requested here is now later than the peer's start, whatever the wall clocks say.
  if (startStamp <= highestPlausibleStamp(wallMs)) parts.ledger.clock.follow(startStamp);

  const silenceMs = peer.onUp(nowMs);
  parts.handshakes.greet(peer);
  parts.pulls.onSilenceEnded(peer, silenceMs, nowMs);
}

function onSilence({ snapshotReceiver }: ReplicaParts, peer: Peer, sinceMs: number): void {
  peer.onSilent(sinceMs);
  snapshotReceiver.onPeerSilent(peer.address);
}

function onHeard({ pulls }: ReplicaParts, peer: Peer, nowMs: number): void {
  const silenceMs = peer.connection.becomeLive(nowMs);
  pulls.onSilenceEnded(peer, silenceMs, nowMs);
}

/** While this process was paused, its peers heard nothing from it. So it treats its links as they do. */
function onOwnPause(parts: ReplicaParts, pausedMs: number, nowMs: number): void {
  if (pausedMs < limits.cutMs) return;

  for (const peer of parts.peers) {
    if (!peer.connection.isUp) continue;
    onSilence(parts, peer, nowMs - pausedMs);
    onHeard(parts, peer, nowMs);
  }
}
