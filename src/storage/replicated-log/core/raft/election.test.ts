import { describe, expect, it } from 'vitest';
import { plainRaftServer } from '../../testing/plain-raft.ts';

const preVote = (term) => ({ kind: 'vote', term, isPreVote: true, isGranted: true });
const vote = (term) => ({ kind: 'vote', term, isPreVote: false, isGranted: true });

function request(term, last = { term: 0, index: 0 }, isPreVote = false) {
  return { kind: 'request-vote', term, last, isPreVote, isHandover: false };
}

describe('a candidate', () => {
  it('sends its last log position, and raises its term only after a pre-vote', () => {
    const { state, timeOut, receive } = plainRaftServer({ log: '1 2', term: 5 });
    const toBoth = (isPreVote) =>
      ['r2', 'r3'].map((to) => ({ to, ...request(6, { term: 2, index: 2 }, isPreVote) }));

    expect(timeOut()).toEqual(toBoth(true));
    expect(state.ballot).toEqual({ term: 5, vote: undefined });
    expect(receive(2, preVote(6))).toEqual(toBoth(false));
    expect(state.ballot).toEqual({ term: 6, vote: 1 });
  });

  it('needs no pre-vote if the leader has chosen it', () => {
    const { receive } = plainRaftServer({ term: 5 });
    const [sent] = receive(3, { kind: 'timeout-now', term: 5 });
    expect(sent).toMatchObject({ term: 6, isPreVote: false, isHandover: true });
  });

  it('wins with a majority of distinct voters in the current election only', () => {
    const { server, timeOut, receive } = plainRaftServer();
    timeOut();
    receive(2, preVote(1));

    receive(1, vote(1));
    receive(9, vote(1));
    receive(3, preVote(1));
    receive(3, { ...vote(1), isGranted: false });
    expect(server.role).toBe('candidate');

    receive(2, vote(1));
    expect(server.role).toBe('leader');
  });

  it('leads and commits a command without any of the additions', () => {
    const { server, list, step, timeOut, receive } = plainRaftServer();
    timeOut();
    receive(2, preVote(1));
    receive(2, vote(1));

    step(() => {
      server.propose({ requester: 'client', command: Buffer.from('x'), request: '' });
      server.asLeader.flush();
    });
    expect(list.texts).toEqual([]);
    receive(2, { kind: 'appended', term: 1, match: 2 });
    expect(list.texts).toEqual(['x']);
  });
});

describe('a vote', () => {
  it.each([
    [2, 3, true],
    [2, 4, true],
    [3, 1, true],
    [2, 2, false],
    [1, 9, false],
  ])(
    'of the log 1 2 2, for one that ends in term %i at index %i, is granted: %s',
    (term, index, isGranted) => {
      const { receive } = plainRaftServer({ log: '1 2 2', term: 3 });
      expect(receive(2, request(4, { term, index }, true))).toMatchObject([{ isGranted }]);
      expect(receive(2, request(4, { term, index }))).toMatchObject([{ isGranted }]);
    },
  );

  it('is given to one candidate in a term, and to none of an earlier term', () => {
    const { state, receive } = plainRaftServer();
    const isGranted = (candidate, term) => receive(candidate, request(term))[0].isGranted;
    expect([isGranted(2, 1), isGranted(3, 1), isGranted(2, 1)]).toEqual([true, false, true]);

    state.vote({ term: 2, vote: 'nobody' });
    expect(isGranted(2, 2)).toBe(false);

    state.vote({ term: 4, vote: undefined });
    expect([isGranted(3, 3), isGranted(3, 4)]).toEqual([false, true]);
  });
});
