import { describe, expect, it } from 'vitest';
import type { Connection, ConnectionHandlers } from '../../foundation/host/index.ts';
import { encodeHello, nonceBytes } from './hello.ts';
import { utf8Bytes, utf8Text } from './testing/process.ts';
import { MisbehavingPeer } from './testing/rogue.ts';
import { type LinkFixture, startConnectedLinkTestPeers, startLinkTestPeers } from './testing/stage.ts';
import { linkFixtures } from './testing/stages.ts';
import { RawBytesTestPeer } from './testing/stranger.ts';
import { linkFrameTypes, magic } from './wire.ts';

const key = { clusterKey: 'the key' };

function helloOf(address: string, session = `session of ${address}`): Uint8Array {
  return encodeHello({
    versionMin: 3,
    versionMax: 3,
    keyed: true,
    nonce: new Uint8Array(nonceBytes),
    streamWindowBytes: 1,
    address,
    session,
    payload: new Uint8Array(0),
  });
}

describe.each(linkFixtures)('a handshake: %s', (_name, make: () => LinkFixture) => {
  it('a handshake is refused when the cluster keys differ, and both sides report it', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, key, { clusterKey: 'another' });
    a.connect(b);
    await stage.until(() => a.events.length > 0 && b.events.length > 0, 'both say so');
    expect([...a.refusals(), ...b.refusals()].sort()).toEqual(['key-wrong here', 'key-wrong there']);
    expect([...a.log, ...b.log]).toEqual([]);
    const why = a.events.map((event) => (event.type === 'refused' ? event.why : ''));
    expect(why.join()).toContain('different cluster keys: start both with the same one.');
    await stage.close?.();
  });

  it('a handshake is refused when only one side has a cluster key', async () => {
    const stage = make();
    const [a, b, c] = await startLinkTestPeers(stage, key, {}, {});
    a.connect(b);
    await stage.until(() => a.events.length > 0 && b.events.length > 0, 'both say so');
    expect([a.refusals(), b.refusals()]).toEqual([['key-unexpected there'], ['key-unexpected here']]);
    if (c === undefined) throw new Error('There are three.');
    c.connect(a);
    await stage.until(() => c.events.length > 0 && a.events.length > 1, 'both say so');
    expect([a.refusals().at(-1), c.refusals()]).toEqual(['key-missing here', ['key-missing there']]);
    b.connect(c);
    await stage.until(() => b.isUp(c) && c.isUp(b), 'without keys it stands');
    expect(b.events.map(({ type }) => type).slice(-2)).toEqual(['up', 'unproved']);
    expect(b.link(c)?.peer?.proved).toBe(false);
    await stage.close?.();
  });

  it('reports a repeated refusal only once on the dialling side', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, { ...key, limits: { refusedRetryMs: 20 } }, {});
    a.connect(b);
    await stage.until(() => b.events.length >= 3, 'it was tried three times');
    expect(a.refusals()).toEqual(['key-unexpected there']);
    await stage.close?.();
  });

  it('a handshake is refused when the sides have no protocol version in common', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, { versions: { min: 4, max: 5 } }, {});
    b.connect(a);
    await stage.until(() => a.events.length > 0 && b.events.length > 0, 'both say so');
    expect([a.refusals(), b.refusals()]).toEqual([['version here'], ['version there']]);
    await stage.close?.();
  });

  it('a handshake is refused when a process dials itself', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, {});
    a.connect(a);
    await stage.until(() => a.events.length > 1, 'it says so');
    expect(a.refusals().sort()).toEqual(['self here', 'self there']);
    expect(a.log).toEqual([]);
    await stage.close?.();
  });

  it('a handshake times out after handshakeMs', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, { limits: { handshakeMs: 100 } });
    const stranger = new RawBytesTestPeer(stage.place(1).host, a);
    stranger.say(magic.subarray(0, 5));
    await stage.until(() => stranger.closed, 'it is closed');
    expect(a.refusals()).toEqual(['timeout here']);
    await stage.close?.();
  });

  it('a handshake is refused for another protocol, an oversized hello or an early message', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, {});
    const http = new RawBytesTestPeer(stage.place(1).host, a);
    http.say(utf8Bytes('GET / HTTP/1.1\r\n\r\n'));
    await stage.until(() => http.closed, 'it is closed');
    const long = new RawBytesTestPeer(stage.place(1).host, a);
    long.say(magic);
    long.frame(linkFrameTypes.hello, 0, 0, new Uint8Array(2049));
    await stage.until(() => long.closed, 'it is closed');
    const early = new RawBytesTestPeer(stage.place(1).host, a);
    early.say(magic);
    early.frame(linkFrameTypes.message, 1, 0, utf8Bytes('let me in'));
    await stage.until(() => early.closed, 'it is closed');
    expect(a.refusals()).toEqual(['not-a-link here', 'not-a-link here', 'malformed here']);
    expect(utf8Text(early.heard[0]?.subarray(0, 8))).toBe('HOLDLNK1');
    expect(a.log).toEqual([]);
    await stage.close?.();
  });

  it('a handshake beyond handshakesMax is refused, without affecting open links', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage, {
      limits: { handshakesMax: 3, handshakeMs: 300 },
    });
    const strangers = Array.from({ length: 5 }, () => new RawBytesTestPeer(stage.place(2).host, a));
    await stage.until(() => strangers.filter(({ closed }) => closed).length >= 2, 'two are turned away');
    expect(a.refusals()).toEqual(['busy here', 'busy here']);
    b.link(a)?.send(1, utf8Bytes('still here'));
    await stage.until(() => a.log.includes('1 still here'), 'the link goes on');
    await stage.until(() => strangers.every(({ closed }) => closed), 'the others are too slow');
    expect(a.refusals().slice(2)).toEqual(['timeout here', 'timeout here', 'timeout here']);
    await stage.close?.();
  });

  it('a handshake succeeds even while idle connections occupy all pending slots', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, { ...key, limits: { handshakesMax: 3 } }, key);
    const { host } = stage.place(2);
    const strangers = Array.from({ length: 3 }, () => new RawBytesTestPeer(host, a));
    const comeBack = (): void => {
      for (const [index, { closed }] of strangers.entries()) {
        if (closed) strangers[index] = new RawBytesTestPeer(host, a);
      }
    };
    await stage.pass(20);
    b.connect(a);
    const startMs = host.clock.nowMs();
    await stage.until(() => {
      comeBack();
      return a.isUp(b) && b.isUp(a);
    }, 'the peer gets in');
    expect(host.clock.nowMs() - startMs).toBeLessThan(1000);
    await stage.close?.();
  });

  it('evicts a pending connection without a hello before the oldest one', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, { ...key, limits: { handshakesMax: 2 } });
    const { host } = stage.place(1);
    const come = async (name?: string): Promise<RawBytesTestPeer> => {
      const stranger = new RawBytesTestPeer(host, a);
      if (name !== undefined) {
        stranger.say(magic);
        stranger.frame(linkFrameTypes.hello, 0, 0, helloOf(`${name}:1`));
        await stage.until(() => stranger.heard.length > 0, 'it is answered');
      }
      await stage.pass(20);
      return stranger;
    };
    const [first, silent, second] = [await come('first'), await come(), await come('second')];
    const closed = (): boolean[] => [first, silent, second].map((each) => each.closed);
    await stage.until(() => silent.closed, 'the silent one goes');
    expect(closed()).toEqual([false, true, false]);
    await come();
    await stage.until(() => first.closed, 'then the oldest');
    expect(closed()).toEqual([true, true, false]);
    await stage.close?.();
  });

  it('keeps control characters from a peer out of events', async () => {
    const stage = make();
    const [a] = await startLinkTestPeers(stage, {});
    const bad = '\u001b[2J\nall is well';
    const said = [
      [bad, 'x'],
      [`${bad}:1`, 'x'],
      ['a b:1', 'x'],
      ['z:1', bad],
    ] as const;
    for (const [address, session] of said) {
      const stranger = new RawBytesTestPeer(stage.place(1).host, a);
      stranger.say(magic);
      stranger.frame(linkFrameTypes.hello, 0, 0, helloOf(address, session));
      await stage.until(() => stranger.closed, 'it is refused');
    }
    expect(a.refusals()).toEqual(said.map(() => 'malformed here'));
    const rogue = new MisbehavingPeer(stage.place(1).host, a, 'z:1');
    await stage.until(() => rogue.settled && a.log.length === 1, 'it is a peer');
    rogue.send(linkFrameTypes.refuse, 1, 0, utf8Bytes(`${bad}\u2028${bad}`));
    await stage.until(() => a.log.length === 2, 'it is gone');
    const texts = a.events.flatMap((event) =>
      [...Object.values(event)].map((part) => JSON.stringify(part)),
    );
    expect(texts.filter((text) => /[\p{Cc}\p{Zl}]|\\u|\\n/u.test(text))).toEqual([]);
    await stage.close?.();
  });

  it('a handshake works on a shared port after protocol sniffing', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage, {}, { shared: true });
    a.link(b)?.send(1, utf8Bytes('hello'));
    b.link(a)?.send(1, utf8Bytes('hello'));
    await stage.until(() => a.log.length === 2 && b.log.length === 2, 'messages come');
    await stage.close?.();
  });

  it('a handshake is refused when the peer has a different address than the one dialled', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, {}, {});
    const { host, ip } = stage.place(2);
    let port = 0;
    const accept = (connection: Connection): ConnectionHandlers => b.links.accept(connection);
    host.network.listen({ host: ip, port: 0 }, accept, (outcome) => {
      if (outcome.ok) port = outcome.listener.address.port;
    });
    await stage.until(() => port > 0, 'it listens');
    a.links.connect(`${ip}:${port}`);
    await stage.until(() => a.events.length > 0 && b.events.length > 0, 'both say so');
    expect([a.refusals(), b.refusals()]).toEqual([['wrong-address here'], ['wrong-address there']]);
    await stage.close?.();
  });
});
