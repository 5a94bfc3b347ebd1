import { ManuallySteppedRaftNetwork } from '../core-network.ts';
import { RaftWalkthrough } from '../story.ts';

const three = ['r1', 'r2', 'r3'];

export function raftWipedDiskWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'A replica with a new disk asks before it votes');
  story.elect('r3');
  network.cut('r1', 'r3');
  network.cut('r1', 'r2');
  network.propose('r3', 'x');
  story.settle();
  network.pass(200);
  story.logs();
  story.say(
    'x is committed: r2 and r3 have it. Then r2 gets an empty disk, while r3 is down and r1 is back. Were',
    'r2 to vote now, it could elect r1, and x would be lost.',
  );
  network.crash('r2');
  network.crash('r3');
  network.disk('r2').wipe();
  network.start('r2');
  story.play();
  story.say(
    'r1 knows of no promise to itself, but it has held something, so this is not the beginning: r2 has',
    'forgotten what it was. It writes that down, and waits until all others have told what they know. r1',
    'stands in vain.',
  );
  story.pass(5_000);
  story.terms();
  story.say(
    'r3 is back, and knows of x. From now on r2 votes in later terms only, and only for a log that has as',
    'much as that of r3, until its own has it as well.',
  );
  network.start('r3');
  story.play();
  story.elect('r1');
  story.elect('r3');
  story.settle();
  story.pass(200);
  story.logs();
  return story.text;
}

export function raftTornWritesWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'The power fails, and two of three journals have a torn end');
  story.elect('r3');
  network.propose('r3', 'x');
  story.settle();
  network.pass(300);
  network.propose('r3', 'y');
  story.settle();
  story.logs();
  story.say(
    'Both disks lied about y: the last record of r1 and of r2 cannot be read. They are a majority, and',
    'neither has y, which was acknowledged.',
  );
  for (const address of three) network.crash(address);
  for (const address of ['r1', 'r2']) {
    network.disk(address).tear(1);
    network.start(address);
  }
  story.logs();
  story.say('They ask each other, and wait: r3 may know more. Nobody is elected.');
  story.pass(5_000);
  story.terms();
  story.say('r3 does know more. It is the only one who can be elected, and the others get y again.');
  network.start('r3');
  story.play();
  story.elect('r2');
  story.elect('r3');
  story.settle();
  story.pass(200);
  story.logs();
  return story.text;
}
