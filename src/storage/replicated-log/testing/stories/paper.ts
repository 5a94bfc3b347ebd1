import { limits } from '../../limits.ts';
import type { RaftJournalRecord } from '../../records.ts';
import { ManuallySteppedRaftNetwork } from '../core-network.ts';
import { parseRaftLogShorthand } from '../entries.ts';
import { RaftWalkthrough } from '../story.ts';

/** Returns a journal with this current term and log. */
function journal(term: number, log: string): readonly RaftJournalRecord[] {
  return [
    { kind: 'ballot', ballot: { term, vote: undefined } },
    { kind: 'entries', first: 1, entries: parseRaftLogShorthand(log) },
  ];
}

/** The point that each follower illustrates, for the commentary. */
const lessons: Readonly<Record<string, string>> = {
  a: 'a lacks an entry. It says where its log ends, and gets what is behind that.',
  b: 'b lacks seven. They come in one go.',
  c: 'c has one too many, which no majority has. The entry of the leader takes its place.',
  d: 'd has two of a term that the leader knows nothing of.',
  e: "e has two that are not the leader's, and lacks the rest.",
  f: 'f has led twice, and nobody has heard of it. A whole term is passed over at a time, not an entry.',
};

export function raftFigure7Walkthrough(): string {
  const journals = {
    a: journal(6, '1 1 1 4 4 5 5 6 6'),
    b: journal(4, '1 1 1 4'),
    c: journal(6, '1 1 1 4 4 5 5 6 6 6 6'),
    d: journal(7, '1 1 1 4 4 5 5 6 6 6 7 7'),
    e: journal(4, '1 1 1 4 4 4 4'),
    f: journal(3, '1 1 1 2 2 2 3 3 3 3 3'),
    leader: journal(7, '1 1 1 4 4 5 5 6 6 6'),
  };
  const network = ManuallySteppedRaftNetwork.ready(Object.keys(journals), { journals });
  // Replicas that have only just started would elect nobody but d, so they are paused until that has passed.
  const pausedMs = 2 * limits.intactFloorMs;
  network.nowMs += pausedMs;
  for (const address of network.addresses) {
    network.do(address, { type: 'paused', pausedMs });
    network.do(address, { type: 'wake' });
  }
  network.settle();

  const story = new RaftWalkthrough(network, 'A leader brings every log in line (Raft, figure 7)');
  story.say(
    'The logs of figure 7 in the Raft paper, as they would stand in journals. Each number is an entry:',
    'the term in which a leader has made it. 6/10 is the entry of term 6 at index 10. What stands before',
    'the bar has taken effect: nothing yet, since nobody knows how much of it is committed.',
  );
  story.logs();
  story.say(
    'c and d do not vote for this one: their logs end with later entries than its own. The other four do,',
    'and with itself that is a majority of seven. Its first entry, M, stores the members.',
  );
  story.elect('leader');
  story.logs('leader');
  for (const [follower, lesson] of Object.entries(lessons)) {
    story.say(lesson);
    story.talk('leader', follower);
    story.logs(follower);
  }
  story.say(
    'The entry of its own term was committed as soon as four had it, and all before it with it. The next',
    'heartbeat says so to every follower.',
  );
  story.pass(200);
  story.logs();
  return story.text;
}

/**
 * Runs figure 8 of the Raft paper until S1 leads again, in term 4, and has sent its entry of term 2 to the
 * others.
 */
function untilCounted(): ManuallySteppedRaftNetwork {
  const journals = {
    S1: journal(3, '1 2x'),
    S2: journal(2, '1 2x'),
    S3: journal(3, '1'),
    S4: journal(3, '1'),
    S5: journal(3, '1 3y'),
  };
  const options = { journals, recallPatienceMs: 0, buffers: { batchBytesMax: 1 } };
  return ManuallySteppedRaftNetwork.ready(Object.keys(journals), options, ['S1', 'S2', 'S3', 'S4']);
}

export function raftFigure8Walkthrough(): string {
  const story = new RaftWalkthrough(
    untilCounted(),
    'An entry of an old term is not committed by counting (Raft, figure 8)',
  );
  const { network } = story;
  story.say(
    'S1 led in term 2, and its 2x had reached S2 when it crashed. S5 led in term 3, and its 3y had',
    'reached nobody when it crashed in turn. Now S1 is elected again. Here a message holds one entry.',
  );
  story.logs();
  story.elect('S1');
  for (const other of ['S3', 'S4']) {
    story.talk('S1', other, () => network.replica('S1').lagOf(network.idOf(other)) === 1);
  }
  story.logs();
  story.say(
    'Four of five have 2x, and S1 knows it of three. It does not call it committed. For S1 may crash',
    'again, and S5 come back: its log ends with a later entry than those of S2, S3 and S4, and they elect',
    'it (at the second try: at the first it learns which term they are in).',
  );
  network.crash('S1');
  network.start('S5');
  story.elect('S5');
  network.settle();
  story.elect('S5');
  story.settle();
  story.logs();
  story.say(
    '2x is gone. Had S1 answered its client when a majority had it, an acknowledged command would be lost',
    'now.',
    '',
    'So a leader counts entries of its own term only; with them all before are committed. The same again,',
    'but this time the first entry of term 4 gets to S2 and S3 before S1 crashes.',
  );
  const again = story.next(untilCounted());
  again.elect('S1');
  for (const other of ['S2', 'S3']) again.talk('S1', other);
  again.logs();
  again.say('2x is committed with it. Now S5 comes too late: S2 and S3 have a later entry than it has.');
  again.network.crash('S1');
  again.network.start('S5');
  again.elect('S5');
  again.network.settle();
  again.elect('S5', true);
  again.network.settle();
  again.elect('S3');
  again.settle();
  again.pass(200);
  again.logs();
  return again.text;
}
