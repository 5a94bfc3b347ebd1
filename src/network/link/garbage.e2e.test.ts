import { describe, expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import type { LinkStream } from './index.ts';
import { utf8Bytes } from './testing/process.ts';
import { MisbehavingPeer } from './testing/rogue.ts';
import {
  type LinkFixture,
  type LinkFixturePeerOptions,
  startConnectedLinkTestPeers,
} from './testing/stage.ts';
import { linkFixtures, simulatedLinkFixture } from './testing/stages.ts';
import { linkFrameTypes } from './wire.ts';

const seed = Number(process.env.SEED ?? 1);
const open = { clusterKey: undefined };

/** Sets up a process with one link to a well-behaved peer and one to a rogue peer. */
async function besieged(
  stage: LinkFixture,
  name: string,
  choices: LinkFixturePeerOptions = {},
): Promise<{ log: string[]; rogue: MisbehavingPeer; goesOn: () => Promise<void> }> {
  const [a, b] = await startConnectedLinkTestPeers(stage, { ...open, ...choices }, open);
  const rogue = new MisbehavingPeer(stage.place(2).host, a, name);
  await stage.until(() => rogue.settled && a.log.length === 2, 'it is a peer');
  let asked = 0;
  const goesOn = async (): Promise<void> => {
    b.link(a)?.send(1, utf8Bytes(`still here ${++asked}`));
    await stage.until(() => a.log.includes(`1 still here ${asked}`), 'the other link goes on');
  };
  return { log: a.log, rogue, goesOn };
}

const handlers = { data: () => {}, closed: () => {} };

describe.each(linkFixtures)('a peer that breaks the protocol: %s', (_name, make: () => LinkFixture) => {
  const { message, hello, adopt, streamOpen, streamData, streamEnd, credit } = linkFrameTypes;
  const u32 = (value: number): Uint8Array =>
    new Uint8Array([value >>> 24, value >>> 16, value >>> 8, value]);
  const breaches: [string, (rogue: MisbehavingPeer) => void][] = [
    ['noise', (rogue) => rogue.say(new Uint8Array(100).fill(0xee))],
    ['an unknown type', (rogue) => rogue.send(99)],
    [
      'a frame over the bound',
      (rogue) => rogue.say(new Uint8Array([0xff, 0, 0, 0, message, 0, 0, 1, 0, 0, 0, 0])),
    ],
    ['a wrong length', (rogue) => rogue.send(credit, 0, 1, new Uint8Array(5))],
    ['a second hello', (rogue) => rogue.send(hello)],
    ['a second adoption', (rogue) => rogue.send(adopt, 0, 7)],
    ['a stream under our number', (rogue) => rogue.send(streamOpen, 1, 2)],
    [
      'more on a stream than it may',
      (rogue) => {
        rogue.send(streamOpen, 1, 1);
        rogue.send(streamData, 0, 1, new Uint8Array(101));
      },
    ],
    [
      'data after the end of a stream',
      (rogue) => {
        rogue.send(streamOpen, 1, 1);
        rogue.send(streamEnd, 0, 1);
        rogue.send(streamData, 0, 1, new Uint8Array(1));
      },
    ],
    [
      'a second end of a stream',
      (rogue) => {
        rogue.send(streamOpen, 1, 1);
        rogue.send(streamEnd, 0, 1);
        rogue.send(streamEnd, 0, 1);
      },
    ],
    [
      'more credit than there is',
      (rogue) => {
        rogue.send(streamOpen, 1, 1);
        rogue.send(credit, 0, 1, u32(1));
      },
    ],
    [
      'a stream opened twice',
      (rogue) => {
        rogue.send(streamOpen, 1, 1);
        rogue.send(streamOpen, 1, 1);
      },
    ],
  ];
  for (const [name, breach] of breaches) {
    it(`a peer is disconnected for ${name}, without affecting other links`, async () => {
      const stage = make();
      const limits = { streamWindowBytes: 100 };
      const { log, rogue, goesOn } = await besieged(stage, 'rogue:1', {
        limits,
        listener: { stream: () => handlers },
      });
      rogue.send(message, 1, 0, utf8Bytes('before'));
      breach(rogue);
      rogue.send(message, 1, 0, utf8Bytes('after'));
      await stage.until(() => rogue.closed && log.includes('down garbage'), 'it is dropped');
      expect(log.slice(1)).toEqual(['up session of rogue:1', '1 before', 'down garbage']);
      await goesOn();
      await stage.close?.();
    });
  }

  it('a peer is not disconnected for frames about finished streams and requests', async () => {
    const stage = make();
    const { log, rogue, goesOn } = await besieged(stage, '1.1.1.1:1');
    for (const type of [
      streamData,
      streamEnd,
      linkFrameTypes.streamReset,
      linkFrameTypes.answer,
      linkFrameTypes.rejection,
    ]) {
      rogue.send(type, 0, 77);
    }
    rogue.send(credit, 0, 77, u32(5));
    rogue.send(message, 1, 0, utf8Bytes('fine'));
    await stage.until(() => log.includes('1 fine'), 'nothing has happened');
    await goesOn();
    await stage.close?.();
  });

  it('a peer is disconnected when its unread responses exceed the queue limit', async () => {
    const stage = make();
    const { log, rogue, goesOn } = await besieged(stage, '1.1.1.1:1', {
      limits: { queueBytesMax: 1_000_000, queueBytesHardMax: 3_000_000, requestsServedMax: 1000 },
      listener: { request: (_link, _kind, _payload, reply) => reply.answer(new Uint8Array(100_000)) },
    });
    rogue.setReading(false);
    for (let id = 0; id < 200; id++) rogue.send(linkFrameTypes.request, 1, id);
    await stage.until(() => log.includes('down overflow'), 'it is dropped');
    await goesOn();
    await stage.close?.();
  });
});

describe('a link', () => {
  it('a link survives random frames from a peer after the handshake', async () => {
    const prng = new Prng(seed);
    const types = Object.values(linkFrameTypes);
    for (let round = 0; round < 60; round++) {
      const stage = simulatedLinkFixture();
      const streams: LinkStream[] = [];
      const { log, rogue, goesOn } = await besieged(stage, prng.chance(0.5) ? '0:1' : 'z:1', {
        listener: {
          request: (_link, _kind, payload, reply) => reply.answer(payload),
          stream: (_link, _kind, _payload, stream) => {
            streams.push(stream);
            return { ...handlers, data: (bytes) => stream.consumed(bytes.length) };
          },
        },
      });
      for (let frames = 0; frames < 100; frames++) {
        const type = prng.chance(0.01) ? prng.below(256) : (types[prng.below(types.length)] ?? 0);
        const bare: number[] = [linkFrameTypes.message, linkFrameTypes.heartbeat, linkFrameTypes.close];
        const id = bare.includes(type) ? 0 : prng.chance(0.8) ? prng.below(10) : prng.u32();
        if (prng.chance(0.005)) rogue.say(prng.bytes(prng.below(30)));
        else if (type === linkFrameTypes.credit) rogue.send(type, 0, id, prng.bytes(4));
        else if (type === linkFrameTypes.streamEnd || bare.includes(type)) rogue.send(type, 0, id);
        else if (type >= linkFrameTypes.heartbeat) rogue.send(type, 0, id, prng.bytes(prng.below(20)));
        for (const stream of streams) if (prng.chance(0.1)) stream.write(prng.bytes(prng.below(100)));
        if (prng.chance(0.1)) await stage.pass(1);
      }
      await stage.pass(100);
      await goesOn();
      const ends = log.filter((line) => line.startsWith('down'));
      expect(ends.length, `round ${round}, seed ${seed}`).toBeLessThanOrEqual(1);
      await stage.close?.();
    }
  });

  it('a link sends a heartbeat every 250 ms while idle', async () => {
    const stage = simulatedLinkFixture();
    const { rogue, log } = await besieged(stage, 'z:1');
    for (let beats = 0; beats < 40; beats++) {
      rogue.send(linkFrameTypes.heartbeat);
      await stage.pass(250);
    }
    expect(log.includes('silent')).toBe(false);
    const heartbeats = rogue.frames.filter(({ type }) => type === linkFrameTypes.heartbeat).length;
    expect(rogue.frames.length).toBe(heartbeats);
    expect(heartbeats).toBeGreaterThanOrEqual(39);
    expect(heartbeats).toBeLessThanOrEqual(50);
  });
});
