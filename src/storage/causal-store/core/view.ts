import { limits } from '../limits.ts';
import type { PeerReplication } from './exchange.ts';
import type { ReplicatedMembership } from './members.ts';
import type { State } from './state.ts';

/** A replica's own address, and the members that it was started with. */
interface ConfiguredAddresses {
  readonly address: string;
  readonly list: readonly string[];
}

/** The addresses to keep links to: the members, and those configured at start-up. */
export function contactsOf(members: ReplicatedMembership, configured: ConfiguredAddresses): string[] {
  const listed = configured.list.filter((address) => !members.isRemovedByOperator(address));
  const addresses = new Set([...members.present().map(({ address }) => address), ...listed]);
  addresses.delete(configured.address);
  return [...addresses].slice(0, limits.membersMax);
}

/** The members that a replica considers alive, in join order. */
export function liveMembersOf(
  members: ReplicatedMembership,
  exchange: PeerReplication,
  configured: ConfiguredAddresses,
  { nowMs, startedAtMs }: { readonly nowMs: number; readonly startedAtMs: number },
): string[] {
  const isInGrace = nowMs - startedAtMs < limits.graceMs;
  return members
    .present()
    .map(({ address }) => address)
    .filter((address) => {
      if (address === configured.address) return true;
      const peer = exchange.peer(address);
      if (peer?.lastHeardMs === undefined) return isInGrace && configured.list.includes(address);
      return peer.silenceMs(nowMs) < limits.deadMs - limits.cutMs;
    });
}

/** The incarnation at an address as far as this replica knows, or else the name that is bound to it. */
export function incarnationAt(
  { members, nodes }: State,
  exchange: PeerReplication,
  address: string,
): string | undefined {
  const name = members.get(address)?.binding.node;
  const peer = exchange.peer(address);
  const met = peer?.lastOrigin;
  if (name === undefined) return met;

  const reported = nodes.current(name) ?? name;
  if (met === undefined) return reported;
  if (peer?.isUp === true) return met;

  // A disconnected peer may have restarted since its last handshake, so what other replicas reported takes
  // precedence. An addition reports no news, so its incarnation counts only if it started later.
  const keptStamp = nodes.startStampOf(name);
  const metStamp = nodes.startStampOf(met) ?? Number.POSITIVE_INFINITY;
  return keptStamp !== undefined && keptStamp < metStamp ? met : reported;
}

/** The incarnation that was removed from an address, if its start is known here. */
export function removedIncarnationAt({ members, nodes }: State, address: string): string | undefined {
  const name = members.isRemovedByOperator(address) ? members.get(address)?.binding.node : undefined;
  return name !== undefined && nodes.nodeOf(name) !== undefined ? name : undefined;
}
