import Fastify from 'fastify';
import { describe, expect, it, onTestFinished } from 'vitest';
import { addReplicationRoutes } from './replication-routes.ts';

/** Serves a replica whose status is `statusAt(nowMs)`, on a clock that skips every wait. */
function replicaWith(statusAt) {
  let nowMs = 0;
  const clock = {
    nowMs: () => nowMs,
    setTimer(delayMs, fire) {
      nowMs += delayMs;
      setImmediate(fire);
    },
  };
  const context = { host: { clock }, env: { variables: {} }, requireCaller: () => async () => {} };

  const app = Fastify();
  onTestFinished(() => app.close());
  addReplicationRoutes(app, { log: { status: () => statusAt(nowMs) } }, context);
  return async (url, body) => {
    const response = await app.inject({ method: 'POST', url, body });
    return { status: response.statusCode, text: response.body, nowMs };
  };
}

const ledBy = (id) => ({ leader: { id }, hasLeader: true });

describe.each(['/leaderselection', '/inform_replica'])('%s', (url) => {
  it.each([
    [
      'waits until the named replica leads',
      (nowMs) => ledBy(nowMs < 1_000 ? 2 : 3),
      200,
      'Replica 3',
      1_000,
    ],
    ['names the real leader after 5 s', () => ledBy(2), 409, 'replica 2', 5_000],
    ['reports that there is no leader', () => ({ hasLeader: false }), 503, 'no leader', 5_000],
    [
      'does not confirm a silent leader',
      () => ({ ...ledBy(3), hasLeader: false }),
      503,
      'no leader',
      5_000,
    ],
  ])('%s', async (_title, statusAt, status, text, nowMs) => {
    const response = await replicaWith(statusAt)(url, { leader_id: 3 });
    expect(response).toEqual({ status, text: expect.stringContaining(text), nowMs });
  });
});
