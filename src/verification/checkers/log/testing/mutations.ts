import type { Prng } from '../../../../foundation/std/index.ts';
import type { Append, LogEntry, LogHistory, NumberRead } from '../history.ts';
import type { LogViolationKind } from '../violation.ts';
import { pickRandom } from './model-log.ts';

/** A kind of log bug, modelled as a change to a correct history. */
export interface LogHistoryMutation {
  readonly name: string;
  /** The acceptable kinds of violation, since a mutation may show in several ways. */
  readonly kinds: readonly LogViolationKind[];
  /** Returns undefined if the mutation does not apply. The result may still be correct. */
  changed(history: LogHistory, prng: Prng): LogHistory | undefined;
}

export const logHistoryMutations: readonly LogHistoryMutation[] = [
  {
    name: 'a number given twice',
    kinds: ['doubled'],
    changed: (history, prng) => {
      const one = numberedOf(history, prng);
      const other = numberedOf(history, prng);
      if (one === undefined || other === undefined || one === other) return undefined;
      return answering(history, one, other.answer?.output ?? 0);
    },
  },
  {
    name: 'two numbers exchanged',
    kinds: ['altered', 'reordered', 'unexplained'],
    changed: (history, prng) => {
      const one = numberedOf(history, prng);
      const other = numberedOf(history, prng);
      if (one?.answer === undefined || other?.answer === undefined || one === other) return undefined;
      const changed = answering(history, one, other.answer.output);
      return answering(changed, other, one.answer.output);
    },
  },
  {
    name: 'a failed append that is in the log',
    kinds: ['unexplained', 'reordered'],
    changed: (history, prng) => {
      const one = numberedOf(history, prng);
      return one && answering(history, one, 'failed');
    },
  },
  {
    name: 'an acknowledged entry lost by all replicas',
    kinds: ['lost', 'altered', 'doubled', 'unexplained'],
    changed: (history, prng) =>
      withLog(history, (log) => (log.length === 0 ? undefined : log.toSpliced(prng.below(log.length), 1))),
  },
  {
    name: 'a duplicated entry',
    kinds: ['unexplained', 'altered'],
    changed: (history, prng) =>
      withLog(history, (log) => {
        if (log.length === 0) return undefined;
        return log.toSpliced(prng.below(log.length + 1), 0, pickRandom(prng, log));
      }),
  },
  {
    name: 'an entry that no client sent',
    kinds: ['unexplained', 'altered'],
    changed: (history, prng) =>
      withLog(history, (log) => log.toSpliced(prng.below(log.length + 1), 0, 'a ghost')),
  },
  {
    name: 'an altered entry',
    kinds: ['altered', 'unexplained'],
    changed: (history, prng) =>
      withLog(history, (log) =>
        log.length === 0 ? undefined : log.with(prng.below(log.length), 'a ghost'),
      ),
  },
  {
    name: 'a replica that lacks the last entry',
    kinds: ['diverged'],
    changed: (history, prng) => withReplica(history, prng, (entries) => entries.slice(0, -1)),
  },
  {
    name: 'a replica with another entry',
    kinds: ['diverged'],
    changed: (history, prng) =>
      withReplica(history, prng, (entries) => {
        const index = prng.below(entries.length);
        return entries.with(index, { number: index, content: 'a ghost' });
      }),
  },
  {
    name: 'a number left out',
    kinds: ['gap'],
    changed: (history, prng) =>
      withReplica(history, prng, (entries) => {
        const index = prng.below(entries.length);
        return entries.map((entry, at) => (at < index ? entry : { ...entry, number: entry.number + 1 }));
      }),
  },
  {
    name: 'a read of the wrong entry',
    kinds: ['altered', 'lost'],
    changed: (history, prng) => changedRead(history, prng, (one) => ({ ...one, output: 'a ghost' })),
  },
  {
    name: 'a read that finds nothing',
    kinds: ['stale-read'],
    changed: (history, prng) => changedRead(history, prng, (one) => ({ ...one, output: null })),
  },
  {
    name: 'an earlier call with a higher number',
    kinds: ['reordered', 'stale-read', 'unexplained'],
    changed: (history, prng) => {
      const one = numberedOf(history, prng);
      const other = numberedOf(history, prng);
      if (one?.answer === undefined || other === undefined) return undefined;
      const times = { callMs: other.callMs - 2, answer: { ...one.answer, returnMs: other.callMs - 1 } };
      return {
        ...history,
        appends: history.appends.with(history.appends.indexOf(one), { ...one, ...times }),
      };
    },
  },
];

function numberedOf({ appends }: LogHistory, prng: Prng): Append | undefined {
  const numbered = appends.filter(({ answer }) => typeof answer?.output === 'number');
  return numbered.length === 0 ? undefined : pickRandom(prng, numbered);
}

function answering(history: LogHistory, one: Append, output: number | 'failed'): LogHistory {
  const answer = { returnMs: one.answer?.returnMs ?? one.callMs, output };
  return { ...history, appends: history.appends.with(history.appends.indexOf(one), { ...one, answer }) };
}

function changedRead(
  history: LogHistory,
  prng: Prng,
  change: (answer: NonNullable<NumberRead['answer']>) => NonNullable<NumberRead['answer']>,
): LogHistory | undefined {
  const answered = history.reads.filter(({ answer }) => answer !== undefined);
  const one = answered.length === 0 ? undefined : pickRandom(prng, answered);
  if (one?.answer === undefined) return undefined;
  const changed = { ...one, answer: change(one.answer) };
  return { ...history, reads: history.reads.with(history.reads.indexOf(one), changed) };
}

/** Replaces the log of every replica with the changed contents, renumbered. */
function withLog(
  history: LogHistory,
  change: (contents: readonly string[]) => readonly string[] | undefined,
): LogHistory | undefined {
  const contents = change((history.finals[0]?.entries ?? []).map(({ content }) => content));
  const entries = contents?.map((content, number) => ({ number, content }));
  return entries && { ...history, finals: history.finals.map(({ replica }) => ({ replica, entries })) };
}

function withReplica(
  history: LogHistory,
  prng: Prng,
  change: (entries: readonly LogEntry[]) => readonly LogEntry[],
): LogHistory | undefined {
  const index = prng.below(history.finals.length);
  const final = history.finals[index];
  if (final === undefined || final.entries.length === 0) return undefined;
  return { ...history, finals: history.finals.with(index, { ...final, entries: change(final.entries) }) };
}
