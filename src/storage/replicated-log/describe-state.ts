import { commandOf } from './core/raft/applied-state.ts';
import type { LogEntry } from './core/raft/entry.ts';
import type { Replica } from './core/replica.ts';
import type { StateMachine } from './machine.ts';

// Puts the state of a replica into the message record, for the replays of the front page.

const notedEntriesMax = 8;

/** What a replica notes for the replays of the front page, under the topic `log`. */
export interface NotedLogState {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly term: number;
  /** The index up to which this replica knows that the log is committed. */
  readonly committed: number;
  /** The last entries, oldest first. */
  readonly entries: readonly {
    readonly index: number;
    readonly term: number;
    readonly label: string;
    readonly isCommand: boolean;
  }[];
}

export type CommandLabels = Pick<StateMachine, 'labelOf'>;

export function labelOfEntry(entry: LogEntry, labels: CommandLabels): string {
  if (entry.kind === 'members') return 'config';
  if (entry.kind === 'empty') return 'empty';
  return labels.labelOf?.(commandOf(entry)) ?? 'command';
}

export function notedStateOf({ role, state, applied }: Replica, labels: CommandLabels): NotedLogState {
  const { log, term } = state;
  const before = Math.max(log.base.index, log.lastIndex - notedEntriesMax);
  const entries = log.tail(before).map((entry, offset) => ({
    index: before + 1 + offset,
    term: entry.term,
    label: labelOfEntry(entry, labels),
    isCommand: entry.kind === 'command',
  }));
  return { role, term, committed: applied.index, entries };
}

export function describeLogChange(before: NotedLogState, after: NotedLogState): string | undefined {
  const beginsTerm = after.role === 'candidate' && after.term > before.term;
  if (beginsTerm) return `begins term ${after.term}, and votes for itself`;

  if (after.role !== 'leader') return undefined;
  if (before.role !== 'leader') return `has a majority, with its own vote, and leads term ${after.term}`;

  const committed = after.entries
    .filter(({ index, isCommand }) => isCommand && before.committed < index && index <= after.committed)
    .map(({ index, label }) => `entry ${index} (${label})`);
  if (committed.length === 0) return undefined;
  return `commits ${committed.join(' and ')}, which a majority has stored`;
}
