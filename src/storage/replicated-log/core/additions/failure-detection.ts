// Raft notices a failure only by a timeout. These rules use two more signs. No safety depends on them.

import { limits } from '../../limits.ts';
import type { RaftServer } from '../raft/server.ts';
import type { AdditionsContext } from './context.ts';

/**
 * A killed leader's connections break at once, so its followers need not wait for the election timeout. If
 * only the link has failed, the other followers refuse the pre-vote, and nothing changes.
 */
export function hastenElectionIfLeaderIsLost(
  server: RaftServer,
  { timer, outbox }: AdditionsContext,
  brokenLink: string,
): void {
  if (server.role !== 'follower' || server.knownLeader?.address !== brokenLink) return;

  server.suspectLeader();
  timer.hasten(outbox.nowMs);
}

/**
 * A follower whose process was paused has not listened, so the silence says nothing about its leader. A
 * leader that was paused for an election timeout has probably been replaced, and steps down.
 */
export function resumeAfterPause(
  server: RaftServer,
  { state, timer, outbox }: AdditionsContext,
  pausedMs: number,
): void {
  if (server.role !== 'leader') timer.reset(outbox.nowMs);
  else if (pausedMs >= limits.electionMs)
    server.becomeFollower(state.term, 'this process did not run for a while');
}
