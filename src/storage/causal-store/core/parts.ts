import { Prng } from '../../../foundation/std/index.ts';
import { Ledger, type RecoveredState } from './durable/ledger.ts';
import { Effects } from './effects.ts';
import { Admission } from './membership/admission.ts';
import { Departures } from './membership/departures.ts';
import { FirstCopy } from './membership/first-copy.ts';
import { Handshakes } from './membership/handshakes.ts';
import { Joining } from './membership/joining.ts';
import { OwnIdentity } from './membership/own-identity.ts';
import { OwnRemoval } from './membership/own-removal.ts';
import { ViewChanges } from './membership/view-changes.ts';
import type { ReplicaOptions } from './options.ts';
import { Peers } from './peers/peers.ts';
import { View } from './peers/view.ts';
import { ClaimSchedule } from './replication/claim-schedule.ts';
import { Collector } from './replication/collector.ts';
import { Pulls } from './replication/pulls.ts';
import { RecordReceiver } from './replication/record-receiver.ts';
import { RecordSender } from './replication/record-sender.ts';
import { Copies } from './requests/copies.ts';
import { Quota } from './requests/quota.ts';
import { Requests } from './requests/requests.ts';
import { Writes } from './requests/writes.ts';
import { SnapshotReceiver } from './snapshots/snapshot-receiver.ts';
import { SnapshotSender } from './snapshots/snapshot-sender.ts';

/** The parts of a replica. Each is given the earlier ones that it uses, and none calls a later one. */
export interface ReplicaParts {
  readonly effects: Effects;
  // durable/ and peers/
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly view: View;
  // snapshots/
  readonly snapshotSender: SnapshotSender;
  readonly snapshotReceiver: SnapshotReceiver;
  // replication/
  readonly pulls: Pulls;
  readonly recordSender: RecordSender;
  readonly recordReceiver: RecordReceiver;
  readonly claimSchedule: ClaimSchedule;
  readonly collector: Collector;
  // requests/
  readonly copies: Copies;
  readonly writes: Writes;
  readonly requests: Requests;
  // membership/
  readonly ownIdentity: OwnIdentity;
  readonly departures: Departures;
  readonly ownRemoval: OwnRemoval;
  readonly firstCopy: FirstCopy;
  readonly handshakes: Handshakes;
  readonly joining: Joining;
  readonly admission: Admission;
  readonly viewChanges: ViewChanges;
}

export function createReplicaParts(options: ReplicaOptions, recovered?: RecoveredState): ReplicaParts {
  const { group, watch, buffers, newId, antiEntropyMs, causalWaitMs } = options;
  const { quotaBytes = Number.POSITIVE_INFINITY } = options;

  const effects = new Effects();
  const append = (bytes: Uint8Array): void => effects.push({ type: 'append', bytes });
  const ledger = new Ledger({ group, append, recovered, watch, buffers });
  const peers = new Peers();
  const view = new View(ledger, peers, options);

  const snapshotSender = new SnapshotSender({ ledger, peers, effects });
  const snapshotReceiver = new SnapshotReceiver({ ledger, peers, effects, newId });

  const pulls = new Pulls({ ledger, peers, effects, antiEntropyMs, prng: new Prng(options.seed) });
  const recordSender = new RecordSender({ ledger, peers, effects, snapshotSender });
  const recordReceiver = new RecordReceiver({ ledger, peers, effects });
  const claimSchedule = new ClaimSchedule(ledger);
  const collector = new Collector({ ledger, view, effects });

  const quota = new Quota({ ledger, view, effects, quotaBytes });
  const copies = new Copies({ effects, recordSender });
  const writes = new Writes({ ledger, effects, recordSender, quota, copies });
  const requests = new Requests({ ledger, effects, writes, causalWaitMs });

  const ownIdentity = new OwnIdentity({ ledger, effects, snapshotReceiver, claimSchedule, options });
  const departures = new Departures({ ledger, view, effects, options });
  const ownRemoval = new OwnRemoval(ledger, peers);
  const firstCopy = new FirstCopy({ ledger, peers, snapshotReceiver, ownRemoval });
  const handshakes = new Handshakes({ ledger, peers, effects, firstCopy });
  const joining = new Joining({ ledger, peers, effects, ownRemoval });
  const admission = new Admission({ ledger, effects });
  const viewChanges = new ViewChanges({ ledger, peers, effects, ownRemoval, firstCopy });

  return {
    ...{ effects, ledger, peers, view, snapshotSender, snapshotReceiver },
    ...{ pulls, recordSender, recordReceiver, claimSchedule, collector },
    ...{ copies, writes, requests },
    ...{ ownIdentity, departures, ownRemoval, firstCopy, handshakes, joining, admission, viewChanges },
  };
}
