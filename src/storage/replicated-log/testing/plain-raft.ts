import { DiskHealth } from '../../journal/index.ts';
import { AppliedStateMachine } from '../core/raft/applied-state.ts';
import type { RaftHooks } from '../core/raft/hooks.ts';
import { RaftOutbox } from '../core/raft/outbox.ts';
import { RaftPersistentState } from '../core/raft/persistent-state.ts';
import { RaftServer } from '../core/raft/server.ts';
import { limits } from '../limits.ts';
import { noOpRaftEntry } from '../wire.ts';
import { parseRaftLogShorthand, votersWithIds } from './entries.ts';
import { ListStateMachine } from './list-machine.ts';

class RecordingOutbox extends RaftOutbox {
  readonly sent = [];

  push() {}

  report() {}

  send(to, message) {
    this.sent.push({ to, ...message });
  }
}

/** The answers that `core/raft/hooks.ts` gives for Raft alone. */
function plainHooks(state: RaftPersistentState): RaftHooks {
  return {
    mayStand: () => state.membership.isVoter(state.id),
    mayLead: () => true,
    mayVoteFor: () => true,
    onLeaderContact() {},
    admitsEntries: () => true,
    admitsSnapshot: () => true,
    firstEntry: () => noOpRaftEntry(state.term),
    dueEntry: () => undefined,
    mayAppend: () => true,
    mayCommit: () => true,
    newTransferPolicy: () => ({ wakeAtMs: Infinity, chooseSuccessor() {}, onFailure() {} }),
  };
}

/** Server 1 of three, without any of Holdfast's additions. Its disk makes each event durable at its end. */
export function plainRaftServer({ log = '', term = 0 } = {}) {
  let pendingRecords = 0;
  const seats = votersWithIds(1, 2, 3);
  const state = new RaftPersistentState({
    id: 1,
    seats,
    append: () => pendingRecords++,
    batchBytesMax: 1_000,
  });
  state.replayBallot({ term, vote: undefined });
  state.replayEntries(1, parseRaftLogShorthand(log));

  const outbox = new RecordingOutbox(state);
  for (const { address } of seats) outbox.linked.add(address);
  const list = new ListStateMachine();
  const server = new RaftServer({
    state,
    applied: new AppliedStateMachine(list, limits.requestsMax, undefined),
    outbox,
    buffers: limits,
    disk: new DiskHealth(limits.flushOverdueMs),
    timer: { atMs: 0, reset() {}, stop() {}, countElection() {}, allowForFlushes() {} },
    hooks: plainHooks(state),
  });

  /** Runs one event, and returns the messages that it causes. */
  function step(event: () => void) {
    event();
    while (pendingRecords > 0) {
      pendingRecords--;
      state.durable(1);
    }
    server.settle();
    return outbox.sent.splice(0);
  }

  return {
    server,
    state,
    list,
    step,
    timeOut: () => step(() => server.wake()),
    receive: (id, message) => step(() => server.receive({ id, address: `r${id}` }, message)),
  };
}
