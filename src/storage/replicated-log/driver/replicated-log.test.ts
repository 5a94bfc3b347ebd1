import { describe, expect, it } from 'vitest';
import { calm } from '../../../verification/simulator/index.ts';
import type { JournalEvent } from '../../journal/index.ts';
import { limits } from '../limits.ts';
import { RaftTestCluster } from '../testing/cluster.ts';
import type { LogEvent } from './replicated-log.ts';

describe('a replicated log', () => {
  it('accepts commands at the leader, and followers name the leader', () => {
    const cluster = RaftTestCluster.ready(3);
    const answer = cluster.propose('n3', 'x', 'q1');
    expect(answer).toEqual({ kind: 'applied', index: 2, result: Buffer.from('0') });
    expect(cluster.propose('n3', 'x', 'q1')).toMatchObject({ result: Buffer.from('0') });
    expect([cluster.texts('n3'), cluster.read('n3'), cluster.read('n1')]).toEqual([
      ['x'],
      'ready',
      'not-leader',
    ]);
    const elsewhere = cluster.propose('n1', 'y');
    expect(elsewhere).toMatchObject({ kind: 'not-leader', leader: { id: 3, address: 'n3:8111' } });
    expect(cluster.log('n1').status()).toMatchObject({
      ...{ id: 1, role: 'follower', isLeading: false, term: 1, leader: { id: 3 } },
      members: [{ id: 1 }, { id: 2 }, { id: 3 }],
    });
  });

  it('sends no entry to a replica with another cluster key', () => {
    const cluster = RaftTestCluster.ready(3, { log: { clusterKey: 'the-key' } });
    cluster.restartWith('n1', { clusterKey: 'another-key' });

    cluster.propose('n3', 'x');
    cluster.simulation.runFor(3_000);

    expect([cluster.texts('n1'), cluster.texts('n2')]).toEqual([[], ['x']]);
  });

  it('elects a new leader after a crash and keeps all acknowledged commands', () => {
    const cluster = RaftTestCluster.ready(3);
    cluster.propose('n3', 'x');
    cluster.crash('n3');
    const beganMs = cluster.simulation.nowMs;
    expect(cluster.leader()).toBe('n2');
    expect(cluster.simulation.nowMs - beganMs).toBeLessThan(3_000);
    expect(cluster.propose('n2', 'y')).toMatchObject({ kind: 'applied' });
    cluster.restart('n3');
    cluster.until(() => cluster.isLeading('n3'), 'the highest id leads again');
    cluster.untilEqual();
    expect(cluster.texts('n3')).toEqual(['x', 'y']);
  });

  it('reports every change of leader to the application', () => {
    const cluster = RaftTestCluster.ready(3);
    expect(cluster.statuses.at(-1)).toMatchObject({ leader: { id: 3 } });
    cluster.crash('n3');
    cluster.leader();
    expect(cluster.statuses.findLast(({ isLeading }) => isLeading)).toMatchObject({ id: 2 });
  });

  it("reports each follower's lag to its observer, only when it changes", () => {
    const heard: (LogEvent | JournalEvent)[] = [];
    const observe = (event: LogEvent | JournalEvent): void => void heard.push(event);
    const cluster = RaftTestCluster.ready(3, { log: { observe } });
    const lagOf = (id: number): number | undefined => {
      const last = heard.findLast((event) => event.type === 'progress' && event.status.role === 'leader');
      return last?.type === 'progress' ? last.lags.find((lag) => lag.id === id)?.entries : undefined;
    };
    cluster.crash('n1');
    for (let at = 0; at < 5; at++) cluster.propose('n3', 'x');
    cluster.simulation.runFor(2 * limits.progressEveryMs);
    expect([lagOf(1), lagOf(2)]).toEqual([5, 0]);
    cluster.restart('n1');
    cluster.simulation.runFor(5 * limits.progressEveryMs);
    expect(lagOf(1)).toBe(0);
    const { length } = heard;
    cluster.simulation.runFor(5 * limits.progressEveryMs);
    expect(heard.slice(length)).toEqual([]);
  });

  it('works with a single replica, including after a restart', () => {
    const cluster = RaftTestCluster.ready(1);
    expect(cluster.propose('n1', 'x')).toMatchObject({ kind: 'applied' });
    expect(cluster.read('n1')).toBe('ready');
    cluster.restart('n1');
    cluster.until(() => cluster.isLeading('n1'), 'it leads again');
    expect(cluster.texts('n1')).toEqual(['x']);
  });

  it('throws on an oversized command or request id', () => {
    const cluster = RaftTestCluster.ready(1);
    const propose = (bytes: number, request: string): void =>
      cluster.log('n1').propose(new Uint8Array(bytes), () => {}, request);
    propose(limits.commandBytesMax, 'q'.repeat(limits.requestCharactersMax));
    expect(() => propose(limits.commandBytesMax + 1, '')).toThrow('A command has at most');
    expect(() => propose(1, 'q'.repeat(limits.requestCharactersMax + 1))).toThrow('A command has at most');
  });

  it('refuses proposals beyond its limit as busy', () => {
    const cluster = RaftTestCluster.ready(1);
    const answers: string[] = [];
    for (let at = 0; at <= limits.proposalsMax; at++) {
      cluster.log('n1').propose(Buffer.from('x'), (answer) => answers.push(answer.kind));
    }
    expect(answers).toEqual(['refused']);
    cluster.until(() => answers.length > limits.proposalsMax, 'all others take effect');
    expect(new Set(answers.slice(1))).toEqual(new Set(['applied']));
  });
});

describe('an in-memory log', () => {
  it('an in-memory log recovers its state from its peers after a restart', () => {
    const cluster = RaftTestCluster.ready(3, { log: { folder: undefined } });
    cluster.propose('n3', 'x');
    cluster.restart('n1');
    cluster.untilEqual();
    expect(cluster.texts('n1')).toEqual(['x']);
  });

  it('an in-memory log discards old entries', () => {
    const log = { folder: undefined, buffers: { journalBytesMin: 100, trailingEntriesMax: 10 } };
    const cluster = RaftTestCluster.ready(1, { log });
    for (let at = 0; at < 30; at++) cluster.propose('n1', 'x');
    cluster.simulation.runFor(1_000);
    expect(cluster.log('n1').replica.state.log.base.index).toBeGreaterThan(15);
  });
});

describe('a follower that lags', () => {
  const log = { buffers: { journalBytesMin: 2_000, trailingEntriesMax: 5 } };

  /** Returns a cluster in which n1 is down and the others have compacted the entries that it lacks. */
  function lagging(text = 'x'.repeat(100)): RaftTestCluster {
    const cluster = RaftTestCluster.ready(3, { log });
    cluster.crash('n1');
    for (let at = 0; at < 60; at++) cluster.propose('n3', `${at} ${text}`);
    const { state } = cluster.log('n3').replica;
    cluster.until(() => state.log.base.index > 2, 'the leader has dropped entries');
    return cluster;
  }

  it('a lagging follower catches up from a snapshot, persists it and resumes replication', () => {
    const cluster = lagging();
    cluster.restart('n1');
    cluster.until(() => cluster.texts('n1').length === 60, 'it has caught up');
    expect(cluster.log('n1').replica.state.log.base.index).toBeGreaterThan(2);
    cluster.propose('n3', 'last');
    cluster.untilEqual();
    cluster.simulation.runFor(1_000);
    const { last } = cluster.log('n3').status();
    for (const name of cluster.names) cluster.crash(name);
    cluster.restart('n1');
    expect(cluster.problem('n1')).toBeUndefined();
    expect(cluster.log('n1').status().last).toBe(last);
    expect(cluster.texts('n1').length).toBeGreaterThan(2);
  });

  it('a follower receives another snapshot when the first transfer is interrupted', () => {
    const cluster = lagging('x'.repeat(10_000));
    cluster.restart('n1');
    cluster.until(() => {
      const events = cluster.eventsOf('n1', 'link') as unknown as { event: { type: string } }[];
      return events.some(({ event }) => event.type === 'up');
    }, 'n1 is linked');
    cluster.simulation.runFor(3);
    expect(cluster.texts('n1').length).toBeLessThan(60);
    const cut = cluster.simulation.partition(['n1'], ['n2', 'n3']);
    cluster.simulation.runFor(5_000);
    expect(cluster.texts('n1').length).toBeLessThan(60);
    cut.mend();
    cluster.untilEqual();
  });
});

describe('a full disk', () => {
  const profile = { ...calm, disk: { ...calm.disk, latencyMsMax: 0.1 } };

  /** Proposes until a proposal fails, and returns the reason, or `applied` if none does. */
  function fill(cluster: RaftTestCluster, name: string): string {
    for (let at = 0; at < 15; at++) {
      const answer = cluster.propose(name, 'x'.repeat(20_000));
      if (answer.kind !== 'applied') return answer.kind === 'refused' ? answer.why : answer.kind;
    }
    return 'applied';
  }

  it('a full disk makes the leader refuse commands and hand over until space is freed', () => {
    const cluster = RaftTestCluster.ready(3, { profile });
    cluster.simulation.runFor(limits.steadyMs);
    cluster.host('n3').setDiskFull(true);
    expect(fill(cluster, 'n3')).toBe('full');
    cluster.until(() => cluster.isLeading('n2'), 'another leads');
    expect(cluster.propose('n2', 'meanwhile')).toMatchObject({ kind: 'applied' });
    cluster.simulation.runFor(5_000);
    cluster.host('n3').setDiskFull(false);
    cluster.until(() => cluster.isLeading('n3'), 'it leads again', 60_000);
    cluster.untilEqual();
    expect(cluster.texts('n3')).toContain('meanwhile');
  });

  it('a full disk on a follower does not block commits, and the follower catches up later', () => {
    const cluster = RaftTestCluster.ready(3, { profile });
    cluster.host('n1').setDiskFull(true);
    expect(fill(cluster, 'n3')).toBe('applied');
    cluster.simulation.runFor(1_000);
    expect(cluster.propose('n3', 'y')).toMatchObject({ kind: 'applied' });
    cluster.host('n1').setDiskFull(false);
    cluster.untilEqual();
  });

  it('a full disk makes a single replica refuse commands until space is freed', () => {
    const cluster = RaftTestCluster.ready(1, { profile });
    cluster.host('n1').setDiskFull(true);
    const answers: string[] = [];
    const propose = (): void =>
      cluster.log('n1').propose(Buffer.alloc(20_000), (answer) => answers.push(JSON.stringify(answer)));
    for (let at = 0; at < 20; at++) {
      propose();
      cluster.simulation.runFor(10);
    }
    expect(answers).toContain('{"kind":"refused","why":"full"}');
    cluster.host('n1').setDiskFull(false);
    cluster.until(() => answers.length === 20, 'those that were taken are answered');
    expect(cluster.propose('n1', 'y')).toMatchObject({ kind: 'applied' });
  });
});

describe('membership', () => {
  it('the leader changes the membership while the log keeps accepting commands', () => {
    const cluster = RaftTestCluster.ready(3);
    cluster.propose('n3', 'x');
    expect(cluster.change('n1', { kind: 'remove', id: 2 })).toMatchObject({ kind: 'not-leader' });
    cluster.boot('n4');
    expect(cluster.change('n3', { kind: 'add', id: 4, address: 'n4:8111' })).toEqual({ kind: 'changed' });
    cluster.untilEqual();
    cluster.until(() => cluster.isLeading('n4'), 'the highest id leads');
    expect(cluster.change('n4', { kind: 'remove', id: 1 })).toEqual({ kind: 'changed' });
    cluster.crash('n2');
    expect(cluster.propose('n4', 'y')).toMatchObject({ kind: 'applied' });
    expect(
      cluster
        .log('n4')
        .status()
        .members.map(({ id }) => id),
    ).toEqual([2, 3, 4]);
  });

  it('membership is restored from the log rather than from the startup options', () => {
    const cluster = RaftTestCluster.ready(2);
    cluster.change('n2', { kind: 'remove', id: 1 });
    cluster.restart('n2');
    cluster.until(() => cluster.isLeading('n2'), 'it leads alone');
  });
});

describe('closing a log', () => {
  it('closing a log releases the folder for reopening despite a pending proposal', () => {
    const cluster = RaftTestCluster.ready(1);
    cluster.log('n1').propose(Buffer.from('x'), () => {});
    cluster.simulation.runFor(0);
    let isClosed = false;
    cluster.log('n1').close(() => {
      isClosed = true;
    });
    cluster.until(() => isClosed, 'it is closed');
    cluster.boot('n1');
    cluster.until(() => cluster.isLeading('n1'), 'it is opened again');
  });

  it('closing a log lets the other replicas elect a leader within 500 ms', () => {
    const cluster = RaftTestCluster.ready(3);
    cluster.log('n3').close(() => {});
    cluster.until(() => cluster.isLeading('n2'), 'n2 leads', 500);
  });
});
