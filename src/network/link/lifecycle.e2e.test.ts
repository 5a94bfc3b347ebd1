import { describe, expect, it } from 'vitest';
import { utf8Bytes } from './testing/process.ts';
import { MisbehavingPeer } from './testing/rogue.ts';
import { type LinkFixture, startConnectedLinkTestPeers, startLinkTestPeers } from './testing/stage.ts';
import { linkFixtures, simulatedLinkFixture } from './testing/stages.ts';

describe.each(linkFixtures)('closing: %s', (_name, make: () => LinkFixture) => {
  it('closing sends queued messages before the link closes', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    const link = a.connect(b);
    link.send(1, new Uint8Array(3 * 1024 * 1024).fill(65));
    link.send(2, utf8Bytes('last'));
    link.close();
    expect(a.log).toEqual(['up session-1']);
    expect(link.send(3, utf8Bytes('late'))).toBe(false);
    await stage.until(() => b.log.includes('down closed') && a.log.includes('down closed'), 'it is down');
    expect(b.log.map((line) => line.slice(0, 12))).toEqual([
      'up session-0',
      '1 AAAAAAAAAA',
      '2 last',
      'down closed',
    ]);
    expect([...a.links.links(), ...b.links.links()]).toEqual([]);
    await stage.close?.();
  });

  it('reports the old link down before a new one comes up', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    const link = a.connect(b);
    link.close();
    link.close();
    expect([link.peer, [...a.links.links()]]).toEqual([undefined, []]);
    const next = a.connect(b);
    expect(next).not.toBe(link);
    await stage.until(() => next.peer !== undefined && b.isUp(a), 'it is up');
    expect([a.log, b.log]).toEqual([
      ['up session-1', 'down closed', 'up session-1'],
      ['up session-0', 'down closed', 'up session-0'],
    ]);
    await stage.close?.();
  });

  it('calls back once all links are closed, and does not reconnect', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    let done = 0;
    a.links.close(() => done++);
    expect(done).toBe(0);
    await stage.until(() => done === 1, 'it is done');
    expect(() => a.connect(b)).toThrow('closed');
    b.connect(a);
    await stage.pass(300);
    expect(a.log).toEqual(['up session-1', 'down closed']);
    expect(b.log).toEqual(['up session-0', 'down closed']);
    await stage.close?.();
  });
});

describe.each(linkFixtures)('reconnecting: %s', (_name, make: () => LinkFixture) => {
  it('reconnects to a peer that has restarted', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    const port = Number(b.address.split(':')[1]);
    b.close();
    await stage.until(() => a.log.includes('down closed'), 'it is down');
    const [again] = await startLinkTestPeers(stage, {
      at: 1,
      port,
      session: 'another',
      clusterKey: 'the key',
    });
    await stage.until(() => a.isUp(again) && again.isUp(a), 'it is up again');
    expect(a.log).toEqual(['up session-1', 'down closed', 'up another']);
    a.link(again)?.send(1, utf8Bytes('hello'));
    await stage.until(() => again.log.includes('1 hello'), 'it works');
    await stage.close?.();
  });

  it('keeps dialling until the peer starts listening', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, {}, {});
    const port = Number(b.address.split(':')[1]);
    b.close();
    const link = a.connect(b);
    await stage.pass(200);
    const [late] = await startLinkTestPeers(stage, { at: 1, port, session: 'late' });
    await stage.until(() => link.peer?.session === 'late', 'it is up');
    expect(late.address).toBe(b.address);
    expect(a.log).toEqual(['up late']);
    await stage.close?.();
  });

  it('reconnecting is not attempted by the side that only accepted the link', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    a.link(b)?.close();
    await stage.until(() => b.log.includes('down closed'), 'it is down');
    await stage.pass(600);
    expect(b.log).toEqual(['up session-0', 'down closed']);
    expect(b.link(a)).toBeUndefined();
    await stage.close?.();
  });

  it('resolves simultaneous dials to one link that both sides agree on', async () => {
    const stage = make();
    for (let round = 0; round < 20; round++) {
      const [a, b] = await startLinkTestPeers(stage, {}, {});
      a.connect(b);
      b.connect(a);
      await stage.until(() => a.isUp(b) && b.isUp(a), 'it is up');
      await stage.pass(5);
      await stage.until(() => a.link(b)?.peer?.number === b.link(a)?.peer?.number, 'they agree');
      expect([a.log, b.log]).toEqual([['up session-1'], ['up session-0']]);
      a.close();
      b.close();
    }
    await stage.close?.();
  });
});

describe('redial backoff', () => {
  it('backs off when the peer closes the link repeatedly', async () => {
    const stage = simulatedLinkFixture();
    const [a, b] = await startLinkTestPeers(stage, { listener: { up: (link) => link.close() } }, {});
    b.connect(a);
    const ups = (): number => b.log.filter((line) => line.startsWith('up')).length;
    await stage.pass(500);
    expect(ups()).toBe(2);
    await stage.pass(60_000);
    expect(ups()).toBeLessThan(12);
  });

  it('reconnects promptly after each graceful restart of the peer', async () => {
    const stage = simulatedLinkFixture();
    const [a, first] = await startLinkTestPeers(stage, {}, {});
    const port = Number(first.address.split(':')[1]);
    const link = a.connect(first);
    let running = first;
    for (let life = 0; life < 5; life++) {
      await stage.until(() => link.peer !== undefined && running.isUp(a), 'it is up');
      await stage.pass(1500);
      running.close();
      await stage.until(() => a.log.at(-1) === 'down closed', 'it is down');
      const session = `life-${life}`;
      [running] = await startLinkTestPeers(stage, { at: 1, port, session });
      await stage.pass(600);
      expect(link.peer?.session).toBe(session);
    }
  });
});

describe.each(linkFixtures)('a second connection: %s', (_name, make: () => LinkFixture) => {
  it('the arbiter refuses a duplicate connection, unless the peer has lost the first', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, {});
    const { host } = stage.place(1);
    const first = new MisbehavingPeer(host, a, 'z:1');
    await stage.until(() => first.settled, 'it is up');
    const crossing = new MisbehavingPeer(host, a, 'z:1', 0);
    await stage.until(() => crossing.refused !== undefined, 'it is refused');
    expect([crossing.refused, first.closed]).toEqual(['duplicate', false]);
    const second = new MisbehavingPeer(host, a, 'z:1', 1);
    await stage.until(() => second.settled && first.closed, 'it is replaced');
    expect(a.log).toEqual(['up session of z:1', 'down replaced', 'up session of z:1']);
    expect(a.refusals()).toEqual([]);
    await stage.close?.();
  });

  it('the follower drops a second connection whose adoption number is not newer', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, {});
    const { host } = stage.place(1);
    const first = new MisbehavingPeer(host, a, '0:1');
    await stage.until(() => first.settled && a.log.length === 1, 'it is up');
    // The peer chooses the second connection as the link, with the same connection number as the first.
    const second = new MisbehavingPeer(host, a, '0:1');
    await stage.until(() => second.closed, 'it is dropped');
    expect([first.closed, a.log]).toEqual([false, ['up session of 0:1']]);
    await stage.close?.();
  });
});
