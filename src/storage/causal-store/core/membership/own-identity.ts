import { versionVectorToRecordIds } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Time } from '../events.ts';
import type { ReplicaOptions } from '../options.ts';
import type { ClaimSchedule } from '../replication/claim-schedule.ts';
import type { SnapshotReceiver } from '../snapshots/snapshot-receiver.ts';

export interface OwnIdentityParts {
  readonly ledger: Ledger;
  readonly effects: Effects;
  readonly snapshotReceiver: SnapshotReceiver;
  readonly claimSchedule: ClaimSchedule;
  readonly options: Pick<ReplicaOptions, 'address' | 'initialMembers' | 'newId'>;
}

/**
 * Begins this replica's incarnations: one at every start, and one at a renewal. In a renewal, a running
 * replica continues as a new node, because its disk has turned out to be a copy.
 */
export class OwnIdentity {
  readonly #parts: OwnIdentityParts;

  constructor(parts: OwnIdentityParts) {
    this.#parts = parts;
  }

  /** The incarnation's id is random, because a counter would repeat when an old disk is restored. */
  begin(): void {
    const { ledger, options } = this.#parts;
    const { address, initialMembers, newId } = options;
    const was = ledger.identity;
    const node = was?.node ?? newId();
    const identity = { node, start: (was?.start ?? 0) + 1, origin: newId(), address };

    // A damaged journal can have an identity, and yet no members.
    const knowsMembers = ledger.state.members.present().length > 0;
    const withSelf = initialMembers.includes(address) ? initialMembers : [...initialMembers, address];
    ledger.begin(identity, knowsMembers ? undefined : withSelf);
  }

  /** Writes the incarnation's first record. */
  writeOpening({ nowMs, wallMs }: Time): void {
    const { ledger, claimSchedule, effects } = this.#parts;
    const { node, start, origin, address } = ledger.own;
    const dependencies = versionVectorToRecordIds(ledger.state.applied);
    const replacingJoinFields = { leaves: undefined, abandons: [], vouches: [], handsIn: 0 };
    const head = ledger.nextHead(wallMs);
    ledger.write({ ...head, kind: 'opening', dependencies, node, start, address, ...replacingJoinFields });

    claimSchedule.onOpening(nowMs);
    effects.report({ type: 'started', node, start, origin });
  }

  /**
   * Only the claims of a node's highest incarnation count. If that is another one, this disk is a copy or was
   * restored.
   */
  renewIfDue(): void {
    const { ledger, snapshotReceiver, options } = this.#parts;
    if (!ledger.takesRecords || snapshotReceiver.isReceiving) return;

    const { node, origin, address } = ledger.own;
    const { applied, nodes } = ledger.state;
    const isOutranked = applied.has(origin) && nodes.current(node) !== origin;
    if (!isOutranked) return;

    const { newId } = options;
    ledger.renew({ node: newId(), start: 1, origin: newId(), address });
  }
}
