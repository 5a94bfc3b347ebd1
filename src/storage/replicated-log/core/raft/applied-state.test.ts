import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { collectChunks } from '../../testing/core-disk.ts';
import { parseRaftEntryShorthand } from '../../testing/entries.ts';
import { ListStateMachine } from '../../testing/list-machine.ts';
import { commandRaftEntry } from '../../wire.ts';
import { AppliedStateMachine } from './applied-state.ts';
import type { LogEntry } from './entry.ts';
import { InMemoryLog } from './log.ts';

function logOf(...entries: readonly LogEntry[]): InMemoryLog {
  const log = new InMemoryLog();
  for (const each of entries) log.append(each);
  return log;
}

const request = (text: string, name: string): LogEntry => commandRaftEntry(1, Buffer.from(text), name);

/** Applies the log up to `commit` and returns the result that each proposer receives. */
function advanced(applied: AppliedStateMachine, log: InMemoryLog, commit = log.lastIndex): string[] {
  const told: string[] = [];
  applied.advance(log, commit, (at, { index, result }) =>
    told.push(`${at === index ? at : `${at} as ${index}`}:${Buffer.from(result)}`),
  );
  return told;
}

describe('AppliedState', () => {
  it('applies each committed entry once and in order', () => {
    const list = new ListStateMachine();
    const watched: string[] = [];
    const watch = (index: number, term: number, command: Uint8Array | undefined): void => {
      watched.push(`${term}/${index} ${command && Buffer.from(command)}`);
    };
    const applied = new AppliedStateMachine(list, 10, watch);
    const log = logOf(
      parseRaftEntryShorthand('1'),
      parseRaftEntryShorthand('1a'),
      parseRaftEntryShorthand('2b'),
      parseRaftEntryShorthand('2c'),
    );
    expect(advanced(applied, log, 2)).toEqual(['1:', '2:0']);
    expect(advanced(applied, log, 2)).toEqual([]);
    expect(advanced(applied, log, 1)).toEqual([]);
    expect(advanced(applied, log, 3)).toEqual(['3:1']);
    expect([list.texts, applied.index]).toEqual([['a', 'b'], 3]);
    expect(watched).toEqual(['1/1 undefined', '1/2 a', '2/3 b']);
  });

  it('applies a duplicate request once and returns the first result', () => {
    const list = new ListStateMachine();
    const applied = new AppliedStateMachine(list, 10, undefined);
    const log = logOf(request('a', 'q1'), request('b', 'q2'), request('a', 'q1'));
    expect(advanced(applied, log)).toEqual(['1:0', '2:1', '3 as 1:0']);
    expect(list.texts).toEqual(['a', 'b']);
  });

  it('does not deduplicate commands without a request id', () => {
    const list = new ListStateMachine();
    advanced(
      new AppliedStateMachine(list, 10, undefined),
      logOf(parseRaftEntryShorthand('1a'), parseRaftEntryShorthand('1a')),
    );
    expect(list.texts).toEqual(['a', 'a']);
  });

  it('restores the state and the deduplication table from a snapshot', () => {
    const applied = new AppliedStateMachine(new ListStateMachine(), 10, undefined);
    const log = logOf(request('a', 'q1'), request('a', 'q1'));
    advanced(applied, log, 1);
    const { state, requests } = applied.snapshot();
    const list = new ListStateMachine();
    const again = new AppliedStateMachine(list, 10, undefined);
    again.restore(1, { version: 1, state: collectChunks(state), requests: collectChunks(requests) });
    expect(again.index).toBe(1);
    expect(advanced(again, log)).toEqual(['2 as 1:0']);
    expect(list.texts).toEqual(['a']);
  });

  it('throws when a result exceeds 64 KiB', () => {
    const list = new ListStateMachine();
    list.apply = () => new Uint8Array(limits.resultBytesMax + 1);
    const applied = new AppliedStateMachine(list, 10, undefined);
    expect(() => advanced(applied, logOf(parseRaftEntryShorthand('1a')))).toThrow(
      'a result is at most 64 KiB long',
    );
  });
});
