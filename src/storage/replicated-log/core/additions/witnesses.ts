import type { RaftMessage } from '../../messages.ts';
import type { RecoveryTarget } from '../events.ts';
import { compareLogPositions, type Member, type Seat } from '../raft/entry.ts';
import type { StoredState } from './stored-state.ts';

export type RecoveryResponse = Extract<RaftMessage, { kind: 'recalled' }> & { readonly id: number };

/** The replicas that a starting replica queries, because they may hold its votes and acknowledgements. */
export interface Witnesses {
  /** The latest members that are known, including this replica if it is one. */
  readonly seats: readonly Seat[];
  /** The other members that must respond. */
  readonly members: readonly Member[];
  /** Replicas that only the configuration names. They may have joined since, or may not exist. */
  readonly listed: readonly Member[];
}

export interface WitnessEvidence {
  readonly state: StoredState;
  /** The latest response from each address. */
  readonly responses: ReadonlyMap<string, RecoveryResponse>;
  readonly target: RecoveryTarget | undefined;
  readonly hasLostData: boolean;
}

/**
 * Returns the other voters, according to the most up-to-date log. After a loss of data, even that log may
 * show members that are long out of date. They are known to be current once a majority of the voters has
 * responded from intact disks, because that majority shares a replica with the one that committed the next
 * change. Until then, anyone who may have become a voter is a witness too.
 */
export function findWitnesses(evidence: WitnessEvidence): Witnesses {
  const { state, responses, hasLostData } = evidence;
  const seats = latestSeats(evidence);
  const voters = seats.filter(({ isVoter }) => isVoter);
  const isOther = ({ id }: Member): boolean => id !== state.id;

  const intactVoters = voters.filter(({ address }) => isFromIntactVoter(responses.get(address)));
  const areCurrent = !hasLostData || 2 * intactVoters.length > voters.length;
  if (areCurrent) return { seats, members: voters.filter(isOther), listed: [] };

  const listed = state.membership.configured.filter(({ id }) => seats.every((seat) => seat.id !== id));
  return { seats, members: seats.filter(isOther), listed: listed.filter(isOther) };
}

/**
 * The members that a replica reports to one that is starting. While its own copy is incomplete, it does not
 * call itself a voter, so that nobody takes these members for the latest.
 */
export function reportedSeats({ id, membership }: StoredState, lacksCopy: boolean): readonly Seat[] {
  if (!lacksCopy) return membership.seats;
  return membership.seats.map((seat) => (seat.id === id ? { ...seat, isVoter: false } : seat));
}

/**
 * Only voters are believed. So a leader that has removed itself counts until another voter has that entry,
 * and with it all that the leader helped to commit.
 */
function latestSeats({ state, responses, target }: WitnessEvidence): readonly Seat[] {
  const { log, membership } = state;
  const reports: RecoveryTarget[] = [...responses.values()].filter(isFromIntactVoter);
  if (target !== undefined) reports.push(target);

  let latest: RecoveryTarget = { last: log.last, seats: membership.seats };
  for (const report of reports) if (compareLogPositions(report.last, latest.last) > 0) latest = report;
  return membership.withCurrentAddresses(latest.seats);
}

export function isFromIntactVoter(response: RecoveryResponse | undefined): boolean {
  if (response === undefined || response.isBlank) return false;
  return response.seats.some(({ id, isVoter }) => id === response.id && isVoter);
}
