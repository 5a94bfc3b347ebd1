import type { MessageDescription } from '../../foundation/host/index.ts';
import { type CommandLabels, labelOfEntry } from './describe-state.ts';
import { decodeRaftMessage, type RaftMessage } from './messages.ts';

/** Puts a message between replicas into words, for the replays of the front page. */
export function describeRaftMessage(
  kind: number,
  payload: Uint8Array,
  labels: CommandLabels,
): MessageDescription {
  const { message } = decodeRaftMessage(kind, payload);
  switch (message.kind) {
    case 'request-vote':
      return message.isPreVote
        ? {
            label: 'would you vote?',
            text: `asks {to} whether it would get its vote in term ${message.term}`,
          }
        : { label: 'vote for me', text: `asks {to} for its vote in term ${message.term}` };
    case 'vote':
      return describeVote(message);
    case 'append':
      return describeAppend(message, labels);
    case 'appended':
      return {
        label: 'stored',
        text: `tells {to} that it has stored the log up to entry ${message.match}`,
      };
    case 'rejected':
      return { label: 'behind', text: `tells {to} that it lacks entry ${message.index}` };
    case 'timeout-now':
      return { label: 'take over', text: 'hands the leadership over, and tells {to} to start an election' };
    case 'heartbeat':
      return routine('heartbeat', `tells {to} that entries up to ${message.commit} are committed`);
    case 'heard':
      return routine('heard', 'responds to a heartbeat of {to}');
    case 'recall':
      return routine('recall', 'asks {to} how much it had stored, to find out whether it has lost data');
    case 'recalled':
      return routine('recalled', 'tells {to} how much it had stored');
  }
}

const routine = (label: string, text: string): MessageDescription => ({ label, text, isRoutine: true });

function describeVote({ term, isPreVote, isGranted }: RaftMessage & { kind: 'vote' }): MessageDescription {
  if (isPreVote) {
    return isGranted
      ? { label: 'I would', text: 'would vote for {to}' }
      : { label: 'I would not', text: 'would not vote for {to}' };
  }
  return isGranted
    ? { label: 'yes', text: `votes for {to} in term ${term}` }
    : { label: 'no', text: `refuses {to} its vote in term ${term}` };
}

function describeAppend(
  { term, previous, entries }: RaftMessage & { kind: 'append' },
  labels: CommandLabels,
): MessageDescription {
  if (entries.length === 0) {
    return { label: 'check', text: `asks {to} whether it has the log up to entry ${previous.index}` };
  }

  const first = previous.index + 1;
  const range =
    entries.length === 1 ? `entry ${first}` : `entries ${first} to ${previous.index + entries.length}`;
  const beginsTerm = entries.every((entry) => entry.kind === 'empty' && entry.term === term);
  const contents = new Set(entries.map((entry) => labelOfEntry(entry, labels)));
  const purpose = beginsTerm
    ? `, which is empty and begins term ${term}`
    : ` (${[...contents].join(', ')})`;
  return { label: range, text: `sends {to} log ${range}${purpose}` };
}
