import type { MessageDescription } from '../../foundation/host/index.ts';
import { decodeBatch, replicaMessageKinds } from './messages.ts';
import { decodeCausalRecord } from './wire.ts';

/** Puts a message between replicas into words, for the replays of the front page. */
export function describeReplicaMessage(kind: number, payload: Uint8Array): MessageDescription {
  switch (kind) {
    case replicaMessageKinds.records:
      return describeRecords(payload);
    case replicaMessageKinds.greet:
      return { label: 'my vector', text: 'tells {to} which writes it has, by its vector' };
    case replicaMessageKinds.join:
      return { label: 'join', text: 'asks {to} for a copy of all data' };
    case replicaMessageKinds.pull:
      return { label: 'pull', text: 'asks {to} for the records that it lacks', isRoutine: true };
    case replicaMessageKinds.verdict:
      return { label: 'verdict', text: 'tells {to} whether it may exchange records', isRoutine: true };
    default:
      return { label: 'stored', text: 'tells {to} what it has stored', isRoutine: true };
  }
}

function describeRecords(payload: Uint8Array): MessageDescription {
  const { records } = decodeBatch(payload);
  const count = records.filter((bytes) => decodeCausalRecord(bytes).record.kind === 'write').length;
  if (count === 0) return { label: 'progress', text: 'reports its progress to {to}', isRoutine: true };

  const label = count === 1 ? '1 write' : `${count} writes`;
  return { label, text: `passes ${label} on to {to}` };
}
