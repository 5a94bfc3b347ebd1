import { describe, expect, it } from 'vitest';
import type { LinkListener, RequestOutcome } from './index.ts';
import { utf8Bytes, utf8Text } from './testing/process.ts';
import { type LinkFixture, startConnectedLinkTestPeers, startLinkTestPeers } from './testing/stage.ts';
import { linkFixtures } from './testing/stages.ts';

const traceparent = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const bound = { limits: { queueBytesMax: 1000 } };

describe.each(linkFixtures)('messages: %s', (_name, make: () => LinkFixture) => {
  it('messages are delivered in order in both directions', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    for (let index = 0; index < 1000; index++) {
      expect(a.link(b)?.send(7, utf8Bytes(`a${index}`))).toBe(true);
      expect(b.link(a)?.send(65_535, utf8Bytes(`b${index}`))).toBe(true);
    }
    await stage.until(() => b.log.length === 1001 && a.log.length === 1001, 'all have come');
    const numbers = Array.from({ length: 1000 }, (_, index) => index);
    expect(b.log).toEqual(['up session-0', ...numbers.map((index) => `7 a${index}`)]);
    expect(a.log).toEqual(['up session-1', ...numbers.map((index) => `65535 b${index}`)]);
    await stage.close?.();
  });

  it('messages may have any size from 0 to 4 MiB', async () => {
    const stage = make();
    const lengths: number[] = [];
    const [a, b] = await startConnectedLinkTestPeers(
      stage,
      {},
      { listener: { message: (_, __, { length }) => lengths.push(length) } },
    );
    const link = a.connect(b);
    for (const length of [0, 1, 4 * 1024 * 1024, 0]) {
      await stage.until(() => link.send(1, new Uint8Array(length)), 'it is taken');
    }
    await stage.until(() => lengths.length === 4, 'all have come');
    expect(lengths).toEqual([0, 1, 4 * 1024 * 1024, 0]);
    expect(() => link.send(1, new Uint8Array(4 * 1024 * 1024 + 1))).toThrow('payloadBytesMax');
    expect(() => link.send(65_536, new Uint8Array(1))).toThrow('2^16');
    await stage.close?.();
  });

  it('messages are rejected while the send queue is full, and accepted once it drains', async () => {
    const stage = make();
    const drained: number[] = [];
    const [a, b] = await startConnectedLinkTestPeers(stage, {
      ...bound,
      listener: { drained: (link) => drained.push(link.queuedBytes) },
    });
    const link = a.connect(b);
    let taken = 0;
    while (link.send(1, new Uint8Array(88))) taken++;
    expect(taken).toBe(10);
    expect(link.queuedBytes).toBe(1000);
    expect(drained).toEqual([]);
    await stage.until(() => drained.length > 0 && b.log.length === 11, 'the queue is short again');
    expect(drained).toEqual([0]);
    expect(link.send(1, new Uint8Array(1))).toBe(true);
    await stage.close?.();
  });

  it('messages are rejected while the link is down', async () => {
    const stage = make();
    const [a, b] = await startLinkTestPeers(stage, {}, {});
    const link = a.connect(b);
    expect(link.send(1, utf8Bytes('x'))).toBe(false);
    expect(link.peer).toBeUndefined();
    await stage.until(() => link.peer !== undefined, 'it is up');
    expect(link.peer).toMatchObject({
      address: b.address,
      session: 'session-1',
      version: 3,
      proved: false,
    });
    expect(utf8Text(link.peer?.hello)).toBe('hello of session-1');
    expect(a.connect(b)).toBe(link);
    expect([...a.links.links()]).toEqual([link]);
    await stage.close?.();
  });

  it('carry the traceparent that each was sent with', async () => {
    const stage = make();
    const heard: unknown[] = [];
    const message: LinkListener['message'] = (_, kind, __, trace) => heard.push([kind, trace]);
    const [a, b] = await startConnectedLinkTestPeers(stage, {}, { listener: { message } });
    for (const [kind, trace] of [undefined, traceparent, undefined].entries()) {
      expect(a.link(b)?.send(kind, utf8Bytes('x'), trace)).toBe(true);
    }
    await stage.until(() => heard.length === 3, 'all have come');
    expect(heard).toEqual([
      [0, undefined],
      [1, traceparent],
      [2, undefined],
    ]);
    await stage.close?.();
  });

  it('messages are written immediately by flush', async () => {
    const stage = make();
    const [a, b] = await startConnectedLinkTestPeers(stage);
    const link = a.connect(b);
    link.send(1, utf8Bytes('x'));
    expect(link.queuedBytes).toBe(13);
    link.flush();
    expect(link.queuedBytes).toBe(0);
    await stage.until(() => b.log.includes('1 x'), 'it has come');
    await stage.close?.();
  });
});

describe.each(linkFixtures)('requests: %s', (_name, make: () => LinkFixture) => {
  it('requests end in a response, a refusal or a timeout', async () => {
    const stage = make();
    const outcomes: Record<string, RequestOutcome> = {};
    const [a, b] = await startConnectedLinkTestPeers(
      stage,
      {},
      {
        listener: {
          request: (_link, kind, payload, reply) => {
            if (kind === 1) reply.answer(utf8Bytes(`${utf8Text(payload)}, too`));
            if (kind === 2) reply.refuse('not today');
          },
        },
      },
    );
    const link = a.connect(b);
    for (const [name, kind] of Object.entries({ answered: 1, refused: 2, silent: 3 })) {
      link.request(kind, utf8Bytes(name), 100, (outcome) => {
        expect(outcomes[name]).toBeUndefined();
        outcomes[name] = outcome;
      });
    }
    b.connect(a).request(1, utf8Bytes('x'), 100, (outcome) => {
      outcomes.nobody = outcome;
    });
    expect(outcomes).toEqual({});
    await stage.until(() => Object.keys(outcomes).length === 4, 'all are settled');
    expect(outcomes.answered?.kind === 'answered' && utf8Text(outcomes.answered.payload)).toBe(
      'answered, too',
    );
    expect(outcomes.refused).toEqual({ kind: 'refused', reason: 'not today' });
    expect(outcomes.silent).toEqual({ kind: 'timeout' });
    expect(outcomes.nobody).toEqual({ kind: 'refused', reason: 'No handler accepts requests there.' });
    await stage.close?.();
  });

  it('requests are limited in number by both the sender and the receiver', async () => {
    const stage = make();
    const outcomes: string[] = [];
    const request = (): undefined => undefined;
    const [a, b] = await startConnectedLinkTestPeers(
      stage,
      { limits: { requestsMax: 3 } },
      { limits: { requestsServedMax: 2 }, listener: { request } },
    );
    for (let index = 0; index < 5; index++) {
      a.connect(b).request(1, utf8Bytes(''), 60, ({ kind }) => outcomes.push(kind));
    }
    await stage.until(() => outcomes.length === 5, 'all are settled');
    // On a slow machine a timeout may come before the refusal.
    expect(outcomes.sort()).toEqual(['busy', 'busy', 'refused', 'timeout', 'timeout']);
    await stage.close?.();
  });

  it('requests pause reading at the byte limit, without marking the peer silent', async () => {
    const stage = make();
    const limits = { heartbeatMs: 50, silenceMs: 150, deadMs: 400, requestsServedBytesMax: 1_000_000 };
    const held: (() => void)[] = [];
    const request: LinkListener['request'] = (_link, _kind, payload, reply) =>
      void held.push(() => reply.answer(payload.subarray(0, 1)));
    const [a, b] = await startConnectedLinkTestPeers(stage, { limits }, { limits, listener: { request } });
    const outcomes: string[] = [];
    for (let index = 0; index < 16; index++) {
      const done = ({ kind }: RequestOutcome): void => void outcomes.push(kind);
      a.connect(b).request(1, new Uint8Array(250_000), 60_000, done);
    }
    await stage.until(() => held.length > 4, 'it has enough');
    await stage.pass(1000);
    expect(held.length).toBe(5);
    b.link(a)?.send(1, utf8Bytes('still here'));
    await stage.until(() => a.log.includes('1 still here'), 'it speaks');
    await stage.until(() => {
      for (const answer of held.splice(0)) answer();
      return outcomes.length === 16;
    }, 'all are answered');
    expect(outcomes).toEqual(Array.from({ length: 16 }, () => 'answered'));
    expect([a.log, b.log]).toEqual([['up session-1', '1 still here'], ['up session-0']]);
    await stage.close?.();
  });

  it('requests do not delay a graceful close when they have paused reading', async () => {
    const stage = make();
    const limits = { requestsServedBytesMax: 1_000, closeMs: 600_000 };
    const request = (): undefined => undefined;
    const [a, b] = await startConnectedLinkTestPeers(stage, { limits }, { limits, listener: { request } });
    for (let count = 0; count < 10; count++) {
      a.connect(b).request(1, new Uint8Array(200_000), 60_000, () => {});
    }
    await stage.pass(100);
    let done = false;
    const startMs = b.host.clock.nowMs();
    b.links.close(() => {
      done = true;
    });
    await stage.until(() => done && a.log.includes('down closed'), 'it is over');
    expect(b.host.clock.nowMs() - startMs).toBeLessThan(5_000);
    await stage.close?.();
  });

  it('requests fail with down when issued from a callback while the link goes down', async () => {
    const stage = make();
    const outcomes: string[] = [];
    const [a, b] = await startConnectedLinkTestPeers(stage, {}, { listener: { request: () => {} } });
    const link = a.connect(b);
    link.request(1, utf8Bytes(''), 5000, () => {
      expect([
        link.peer,
        link.send(1, utf8Bytes('')),
        link.openStream(1, utf8Bytes(''), { data: () => {}, closed: () => {} }),
      ]).toEqual([undefined, false, undefined]);
      link.request(1, utf8Bytes(''), Number.POSITIVE_INFINITY, (outcome) => outcomes.push(outcome.kind));
    });
    b.close();
    await stage.until(() => outcomes.length === 1, 'it is settled');
    expect(outcomes).toEqual(['down']);
    await stage.close?.();
  });

  it('requests report whether they may have been delivered when the link goes down', async () => {
    const stage = make();
    const outcomes: RequestOutcome[] = [];
    const [a, b] = await startConnectedLinkTestPeers(stage, {}, { listener: { request: () => {} } });
    const link = a.connect(b);
    const ask = (): void => link.request(1, utf8Bytes(''), 5000, (outcome) => outcomes.push(outcome));
    ask();
    link.flush();
    b.close();
    await stage.until(() => a.log.includes('down closed'), 'it is down');
    expect(outcomes).toEqual([{ kind: 'down', mayHaveBeenDelivered: true }]);
    ask();
    expect(outcomes.length).toBe(1);
    await stage.until(() => outcomes.length === 2, 'it is settled');
    expect(outcomes[1]).toEqual({ kind: 'down', mayHaveBeenDelivered: false });
    await stage.close?.();
  });
});
