import { beforeEach, describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { LeaderCore } from './leader.ts';
import type { LeaderEffect, LeaderEvent } from './leader-events.ts';

const checkMs = 250;
let core: LeaderCore<string>;

beforeEach(() => {
  core = new LeaderCore({ checkMs });
});

/**
 * Returns the effects, one word each: `a>3` sends request a to replica 3, `?3` polls it, and `+3` and `-3`
 * report it as found or lost.
 */
function step(...events: readonly LeaderEvent<string>[]): string {
  return events.flatMap((event) => core.step(event).map(wordOf)).join(' ');
}

function wordOf(effect: LeaderEffect<string>): string {
  switch (effect.type) {
    case 'send':
      return `${effect.request}>${effect.replica}`;
    case 'check':
      return `?${effect.replica}`;
    case 'wake':
      return `${effect.afterMs}ms`;
    case 'report':
      return `${effect.report.type === 'found' ? '+' : '-'}${effect.report.replica}`;
  }
}

const replicas = { type: 'replicas', replicas: ['3', '2', '1'] } as const;
const woken = { type: 'woken' } as const;
const request = (name: string) => ({ type: 'request', request: name }) as const;
const settled = (name: string) => ({ type: 'settled', request: name }) as const;
const away = (name: string, replica: string, hint?: string) =>
  ({ type: 'turned-away', request: name, replica, hint }) as const;
const checked = (replica: string, result: 'leads' | 'follows' | 'gone' | 'silent') =>
  ({ type: 'checked', replica, result }) as const;

describe('leader discovery at startup', () => {
  it('holds requests until replicas are known, then tries the preferred one and polls all', () => {
    expect(step(request('a'))).toBe('');
    expect(step(replicas)).toBe('+3 a>3 ?3 ?2 ?1 250ms');
    expect(step(request('b'))).toBe('b>3');
  });

  it('resends pending requests to the replica that reports itself as leader', () => {
    step(request('a'), request('b'), replicas, settled('b'));
    expect(step(checked('1', 'leads'))).toBe('+1 a>1');
    expect(step(checked('3', 'follows'), request('c'))).toBe('c>1');
  });

  it("follows a follower's leader hint immediately", () => {
    step(request('a'), replicas);
    expect(step(away('a', '3', '2'))).toBe('+2 a>2');
  });
});

describe('a failed leader', () => {
  beforeEach(() => {
    step(replicas, checked('3', 'leads'), checked('2', 'follows'), checked('1', 'follows'));
  });

  it('drops a leader on its first rejection, and resends all requests once to its successor', () => {
    step(request('a'), request('b'));
    expect(step(away('a', '3'))).toBe('-3 ?3 ?2 ?1 50ms');
    expect(step(away('b', '3'), request('c'))).toBe('');
    expect(step(checked('3', 'gone'), checked('2', 'follows'), checked('1', 'follows'))).toBe('');
    expect(step(woken)).toBe('?3 ?2 ?1 50ms');
    expect(step(checked('2', 'leads'))).toBe('+2 a>2 b>2 c>2');
    expect(step(woken)).toBe('?2 250ms');
  });

  it('a failed leader is detected by polling when there are no requests', () => {
    expect(step(woken)).toBe('?3 250ms');
    expect(step(checked('3', 'gone'))).toBe('-3 ?3 ?2 ?1 50ms');
  });

  it('an idle client polls the followers only while the leader has not passed its check', () => {
    expect(step(woken, woken)).toBe('?3 250ms ?2 ?1 250ms');
    step(checked('3', 'silent'), checked('2', 'follows'), checked('1', 'follows'));
    expect(step(woken)).toBe('?3 ?2 ?1 250ms');
    expect(step(checked('2', 'leads'), checked('1', 'follows'), woken)).toBe('+2 ?2 250ms');
  });

  it('a client with a request in flight polls all replicas', () => {
    expect(step(request('a'), woken)).toBe('a>3 ?3 ?2 ?1 250ms');
  });

  it('a failed leader is dropped while it hangs, as soon as another replica leads', () => {
    step(request('a'), woken);
    expect(step(checked('2', 'follows'), checked('1', 'follows'), woken)).toBe('?2 ?1 250ms');
    expect(step(checked('3', 'silent'))).toBe('');
    expect(step(checked('2', 'leads'))).toBe('+2 a>2');
    expect(step(away('a', '3'))).toBe('');
  });

  it('a failed leader is dropped when it is no longer listed', () => {
    step(request('a'));
    expect(step({ type: 'replicas', replicas: ['2', '1'] })).toBe('-3 ?2 ?1 50ms');
    expect(step(checked('3', 'leads'))).toBe('');
  });

  it('a failed leader is not resent its in-flight requests when it leads again', () => {
    step(request('a'), request('b'), away('a', '3'));
    expect(step(checked('3', 'leads'))).toBe('+3 a>3');
  });
});

it('circular leader hints are followed only a bounded number of times', () => {
  step(request('a'), replicas);
  let at = '3';
  let sendings = 0;
  for (let turn = 0; turn < 100; turn++) {
    const next = at === '3' ? '2' : '3';
    const words = step(away('a', at, next));
    if (!words.includes(`a>${next}`)) break;
    at = next;
    sendings += 1;
  }
  expect(sendings).toBe(limits.immediateRetriesMax);
  expect(core.leader).toBeUndefined();
});

it('resends to a leader that rejects everything are bounded per polling round', () => {
  step(request('a'), replicas, checked('3', 'leads'));
  let sendings = 0;
  for (let turn = 0; turn < 100; turn++) {
    step(away('a', '3'));
    if (step(checked('3', 'leads')).includes('a>3')) sendings += 1;
  }
  expect(sendings).toBeLessThanOrEqual(limits.immediateRetriesMax + 1);
});

it('limits the requests in flight at the leader and queues the rest in order', () => {
  step(replicas);
  const many = Array.from({ length: limits.atLeaderMax }, (_, at) => request(`r${at}`));
  expect(step(...many).split(' ')).toHaveLength(limits.atLeaderMax);
  expect(step(request('a'), request('b'))).toBe('');
  expect(step(settled('r7'))).toBe('a>3');
  expect(step(away('r0', '3', '2'))).toMatch(/^\+2 r0>2 r1>2 .* a>2$/);
  expect(step(settled('r1'), settled('r2'))).toBe('b>2');
});

it('never sends a request that has already settled', () => {
  step(request('a'), settled('a'));
  expect(step(replicas)).toBe('+3 ?3 ?2 ?1 250ms');
});

it('holds requests while there are no replicas', () => {
  step(replicas);
  expect(step({ type: 'replicas', replicas: [] }, request('a'), woken)).toBe('-3 50ms 50ms');
  expect(step(replicas)).toBe('+3 a>3 ?3 ?2 ?1 250ms');
});
