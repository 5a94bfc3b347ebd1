import type { StoreRecord } from './data/record.ts';
import type { RecordApplyResult } from './data/state.ts';
import type { InstallNote } from './durable/notes.ts';
import type { Time } from './events.ts';
import type { ReplicaParts } from './parts.ts';

/** Handles the oldest appends, which the journal has made durable. Only here do records take effect. */
export function onDurable(parts: ReplicaParts, appends: number, time: Time): void {
  let mayBeMoreStable = false;
  for (let count = 0; count < appends; count++) {
    const entry = parts.ledger.applyNextDurable();
    switch (entry.kind) {
      case 'record':
        onApplied(parts, entry.record, entry.applied, time.nowMs);
        mayBeMoreStable ||= entry.record.kind !== 'write';
        break;
      case 'install':
        installSnapshot(parts, entry.note, time.nowMs);
        mayBeMoreStable = true;
        break;
      case 'renewed':
        onRenewal(parts, time);
        break;
      case 'other':
        break;
    }
  }

  if (mayBeMoreStable) parts.collector.collect();
  parts.recordReceiver.sendOwedAcks();
  parts.requests.resume(time);
}

function onApplied(
  parts: ReplicaParts,
  record: StoreRecord,
  result: RecordApplyResult,
  nowMs: number,
): void {
  const isOwn = record.origin === parts.ledger.own.origin;
  switch (record.kind) {
    case 'write':
      if (isOwn) parts.writes.onApplied(record, result, nowMs);
      break;
    case 'member':
      if (isOwn) parts.viewChanges.onApplied(record);
      parts.handshakes.judgeAll();
      break;
    case 'opening':
      parts.handshakes.judgeAll();
      break;
    case 'claim':
      break;
  }
  parts.claimSchedule.onApplied(record);
}

function installSnapshot(parts: ReplicaParts, note: InstallNote, nowMs: number): void {
  const { snapshotReceiver, claimSchedule, firstCopy, peers, handshakes, pulls } = parts;
  const keys = snapshotReceiver.install(note);
  claimSchedule.onSnapshot(keys);

  if (note.note === 'merge') {
    claimSchedule.requestClaim();
    firstCopy.onMerge();
    for (const peer of peers) peer.onOwnMerge();
    handshakes.greetAll();
  }
  handshakes.judgeAll();
  // Records were dropped during the installation.
  pulls.repeatAll(nowMs);
}

function onRenewal(parts: ReplicaParts, time: Time): void {
  parts.ownIdentity.writeOpening(time);
  parts.copies.onRenewal();
  parts.recordSender.onRenewal();
  for (const peer of parts.peers) peer.onOwnRenewal();
  parts.handshakes.greetAll();
}
