import { ManuallySteppedRaftNetwork } from '../core-network.ts';
import { RaftWalkthrough } from '../story.ts';

const three = ['r1', 'r2', 'r3'];

export function raftLinearizableReadWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'A read is confirmed by a heartbeat');
  story.elect('r3');
  network.propose('r3', 'x');
  story.settle();
  story.say(
    'The leader has the latest state, if it still leads. It asks: who answers this heartbeat had not',
    'elected another when the read began. One answer makes a majority of three.',
  );
  network.read('r3', 'read');
  story.talk('r3', 'r1');
  story.answers();
  network.settle();
  story.say(
    'r3 is cut off, and does not know it. The others elect r2, which takes a command. A read at r3 must',
    'not show the state without it: nobody answers the heartbeat, and the client hears that it has to ask',
    'elsewhere.',
  );
  network.isolate('r3');
  network.read('r3', 'read at r3');
  story.elect('r2');
  network.propose('r2', 'y');
  story.settle();
  story.pass(1_000);
  network.read('r2', 'read at r2');
  story.settle();
  return story.text;
}

export function raftClientRetryWalkthrough(): string {
  const network = ManuallySteppedRaftNetwork.ready(three);
  const story = new RaftWalkthrough(network, 'A command that is proposed again takes effect once');
  story.elect('r3');
  network.settle();
  story.say(
    'A client proposes x under a request of its own, q1. It has reached r2 when the leader dies, before',
    'the client got a response.',
  );
  network.propose('r3', 'x', 'q1');
  story.talk('r3', 'r2', () => network.replica('r2').state.log.lastIndex === 2);
  network.crash('r3');
  story.elect('r2');
  story.settle();
  story.logs();
  story.say(
    'r2 has committed x with the first entry of its term. The client cannot know, and proposes it again',
    'under the same request. Now it is in the log twice, has taken effect once, and the answer is that of',
    'the first time.',
  );
  network.propose('r2', 'x', 'q1', 'x again');
  story.settle();
  story.pass(200);
  story.logs();
  for (const address of ['r1', 'r2']) story.tell(`${address} has the list [${network.texts(address)}]`);
  return story.text;
}
