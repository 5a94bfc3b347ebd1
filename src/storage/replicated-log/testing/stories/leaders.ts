import { ManuallySteppedRaftNetwork } from '../core-network.ts';
import { RaftWalkthrough } from '../story.ts';

const three = ['r1', 'r2', 'r3'];

export function raftPreVoteWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'Who is cut off does not unseat a leader that others hear');
  story.elect('r3', true);
  story.settle();
  story.say(
    'The link between r1 and its leader breaks. r1 hears nobody lead, and asks whether it would be',
    'elected. r2 does hear a leader, and does not even answer.',
  );
  network.cut('r1', 'r3');
  network.wake('r1');
  story.play();
  story.say(
    'So it goes on for ten seconds. Without that first question r1 would be in a later term with every',
    'try, and r3 would have to step down as soon as it heard of it.',
  );
  story.pass(10_000);
  story.terms();
  story.say('The link is back: r1 hears the leader again, and nothing else has happened.');
  network.link('r1', 'r3');
  story.pass(200);
  story.terms();
  return story.text;
}

export function raftLeaderTransferWalkthrough(): string {
  const begun = [{ kind: 'ballot', ballot: { term: 1, vote: undefined } }] as const;
  const options = { recallPatienceMs: 0, journals: { r1: begun, r2: begun, r3: begun } };
  const network = ManuallySteppedRaftNetwork.ready(three, options, ['r1', 'r2']);
  const story = new RaftWalkthrough(
    network,
    'The lead goes to the highest id, when it has kept up for a while',
  );
  story.elect('r2');
  network.propose('r2', 'x');
  story.settle();
  story.say('r3 comes back. It gets what it lacks, and for three seconds nothing else changes.');
  network.start('r3');
  story.pass(2_500);
  story.terms();
  story.say(
    'Then r2 gives the lead away. What is proposed meanwhile waits; once r3 has all there is, it is told',
    'to stand at once. It does not ask first whether it would be elected, for the others still hear a',
    'leader.',
  );
  while (!network.reports.some(({ type }) => type === 'handover')) {
    network.settle();
    network.wake('r2');
  }
  network.propose('r2', 'y');
  story.play();
  story.terms();
  story.say('Of y nothing has happened yet. The client asks the new leader.');
  network.propose('r3', 'y', '', 'y again');
  story.settle();
  return story.text;
}

export function raftLearnerWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'A new member learns first, then votes');
  story.elect('r3');
  network.propose('r3', 'x');
  story.settle();
  story.say(
    'r4 is started, and knows the others. Its disk is empty, theirs are not. So it might be a new disk in',
    'an old member, and r4 takes part only when all have told what they know of its promises.',
  );
  network.start('r4');
  story.play();
  story.say(
    'Nobody sends it the log yet. Now an operator adds it. Members are changed by an entry, M, that is in',
    'force wherever it is in the log: with it r4 gets all entries, but its answers count in no majority.',
  );
  network.change('r3', { kind: 'add', id: 4, address: 'r4' });
  story.seats('r3');
  story.talk('r3', 'r4');
  story.talk('r3', 'r2');
  story.say('It has kept up with what is committed: a second entry makes it a voter.');
  story.seats('r3');
  story.pass(200);
  story.logs();
  return story.text;
}
