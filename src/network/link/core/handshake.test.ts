import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { encodeHello, type HelloMessage } from '../hello.ts';
import { encodeReasonText } from '../reason.ts';
import { connectionRefusalCodes, type RefusalReason } from '../refusal.ts';
import { linkFrameTypes } from '../wire.ts';
import { LinkHandshake, type LinkHandshakeOptions } from './handshake.ts';
import type { LinkHandshakeEffect, LinkHandshakeEvent } from './handshake-events.ts';
import { handshakeTranscript } from './transcript.ts';

const nothing = new Uint8Array(0);

function mac(key: string): (bytes: Uint8Array) => Uint8Array[] {
  return (bytes) => [createHmac('sha256', key).update(bytes).digest()];
}

function helloOf(name: string, changes: Partial<HelloMessage> = {}): HelloMessage {
  const nonce = new Uint8Array(32).fill(name.charCodeAt(0));
  return {
    versionMin: 1,
    versionMax: 1,
    keyed: true,
    nonce,
    streamWindowBytes: 1000,
    address: `${name}:1`,
    session: `session of ${name}`,
    payload: new TextEncoder().encode(name),
    ...changes,
  };
}

interface Side {
  readonly hello?: Partial<HelloMessage>;
  readonly key?: string | undefined;
  readonly seen?: number;
  /** The decision of the side that chooses the connection: the connection's number, or a refusal. */
  readonly verdict?: number | 'refuse';
  /** Modifies each outgoing frame. Returning undefined drops the frame. */
  readonly tamper?: (frame: Extract<LinkHandshakeEffect, { type: 'send' }>) => typeof frame | undefined;
}

class Player {
  readonly log: string[] = [];
  readonly handshake: LinkHandshake;
  readonly #side: Side;
  readonly #out: Extract<LinkHandshakeEffect, { type: 'send' }>[];

  constructor(
    options: Omit<LinkHandshakeOptions, 'mac' | 'seen'>,
    side: Side,
    out: Extract<LinkHandshakeEffect, { type: 'send' }>[],
  ) {
    const { key, seen = 0 } = side;
    this.#side = side;
    this.#out = out;
    this.handshake = new LinkHandshake({
      ...options,
      mac: key === undefined ? undefined : mac(key),
      seen: () => seen,
    });
  }

  step(event: LinkHandshakeEvent): void {
    for (const effect of this.handshake.step(event)) this.#run(effect);
  }

  #run(effect: LinkHandshakeEffect): void {
    const { verdict = 5, tamper } = this.#side;
    switch (effect.type) {
      case 'send': {
        const frame = tamper === undefined ? effect : tamper(effect);
        if (frame !== undefined) this.#out.push(frame);
        return;
      }
      case 'introduced':
        return;
      case 'candidate':
        this.log.push(`candidate ${effect.peer.address} seen ${effect.seen}`);
        if (verdict !== 'refuse') this.step({ type: 'adopt', number: verdict });
        else
          this.step({ type: 'refuse', refusal: { reason: 'duplicate', why: 'There is a link already.' } });
        return;
      case 'settled': {
        const { address, version, proved, hello } = effect.peer;
        const name = new TextDecoder().decode(hello);
        this.log.push(`settled ${address} ${name} v${version} proved ${proved} #${effect.number}`);
        return;
      }
      case 'refused':
        this.log.push(`${effect.there ? 'refused there' : 'refuses'}: ${effect.refusal.reason}`);
    }
  }
}

/** Runs a handshake in which `a` dials `b`, and returns the log of each side. */
function shake(a: Side, b: Side, expected = 'b:1'): { a: string[]; b: string[] } {
  const toB: Extract<LinkHandshakeEffect, { type: 'send' }>[] = [];
  const toA: typeof toB = [];
  const own = (name: string, side: Side): HelloMessage =>
    helloOf(name, { keyed: side.key !== undefined, ...side.hello });
  const dialler = new Player({ role: 'dialler', own: own('a', a), expected }, a, toB);
  const acceptor = new Player({ role: 'acceptor', own: own('b', b) }, b, toA);
  acceptor.step({ type: 'start' });
  dialler.step({ type: 'start' });
  for (let frames = 0; frames < 20 && toA.length + toB.length > 0; frames++) {
    const [player, sent] = toB.length > 0 ? [acceptor, toB.shift()] : [dialler, toA.shift()];
    const { frame = 0, kind = 0, id = 0, payload = nothing } = sent ?? {};
    player.step({ type: 'frame', frame, kind, id, payload });
  }
  return { a: dialler.log, b: acceptor.log };
}

const key = 'the key';

describe('a handshake', () => {
  it('authenticates both sides, with the smaller address as the arbiter', () => {
    expect(shake({ key }, { key, seen: 3 })).toEqual({
      a: ['candidate b:1 seen 3', 'settled b:1 b v1 proved true #5'],
      b: ['settled a:1 a v1 proved true #5'],
    });
    const z = { key, hello: { address: 'z:1' }, seen: 4 };
    expect(shake(z, { key, verdict: 6 })).toEqual({
      a: ['settled b:1 b v1 proved true #6'],
      b: ['candidate z:1 seen 4', 'settled z:1 a v1 proved true #6'],
    });
  });

  it('settles without proof when neither side has a key', () => {
    expect(shake({}, {})).toEqual({
      a: ['candidate b:1 seen 0', 'settled b:1 b v1 proved false #5'],
      b: ['settled a:1 a v1 proved false #5'],
    });
  });

  it('negotiates the highest common version, and refuses if there is none', () => {
    const spoken = (min: number, max: number): Side => ({ hello: { versionMin: min, versionMax: max } });
    expect(shake(spoken(1, 5), spoken(2, 3)).a.at(-1)).toContain(' v3 ');
    expect(shake(spoken(3, 3), spoken(1, 9)).b.at(-1)).toContain(' v3 ');
    expect(shake(spoken(4, 5), spoken(2, 3))).toEqual({
      a: ['refused there: version'],
      b: ['refuses: version'],
    });
    expect(shake(spoken(1, 1), spoken(2, 3))).toEqual({
      a: ['refused there: version'],
      b: ['refuses: version'],
    });
  });

  it('reports a refusal by the arbiter to both sides', () => {
    expect(shake({ verdict: 'refuse' }, {})).toEqual({
      a: ['candidate b:1 seen 0', 'refuses: duplicate'],
      b: ['refused there: duplicate'],
    });
  });
});

describe('a handshake is refused', () => {
  const cases: [string, Side, Side, RefusalReason, 'by a' | 'by b'][] = [
    ['when the keys differ', { key }, { key: 'another' }, 'key-wrong', 'by a'],
    ['when the dialler has no key', {}, { key }, 'key-missing', 'by b'],
    ['when the acceptor has no key', { key }, {}, 'key-unexpected', 'by b'],
    ['when a process dials itself', { hello: { session: 'session of b' } }, {}, 'self', 'by b'],
    ['when both claim one address', { hello: { address: 'b:1' } }, {}, 'wrong-address', 'by b'],
    ['for an unexpected address', {}, { hello: { address: 'c:1' } }, 'wrong-address', 'by a'],
  ];
  for (const [name, a, b, reason, by] of cases) {
    it(name, () => {
      const [here, there] = [`refuses: ${reason}`, `refused there: ${reason}`];
      expect(shake(a, b)).toEqual(by === 'by a' ? { a: [here], b: [there] } : { a: [there], b: [here] });
    });
  }

  it('refuses a handshake when any byte of a hello is changed in transit', () => {
    const flip = (bytes: Uint8Array, at: number): Uint8Array => {
      const flipped = bytes.slice();
      flipped[at] = (flipped[at] ?? 0) ^ 1;
      return flipped;
    };
    const total = encodeHello(helloOf('a')).length;
    for (let at = 0; at < total; at++) {
      const tamper: Side['tamper'] = (sent) =>
        sent.frame === linkFrameTypes.hello
          ? { ...sent, payload: flip(sent.payload ?? nothing, at) }
          : sent;
      for (const [a, b] of [
        [{ key, tamper }, { key }],
        [{ key }, { key, tamper }],
      ] as const) {
        const { a: left, b: right } = shake(a, b);
        expect(
          [...left, ...right].some((line) => line.startsWith('settled')),
          `byte ${at}`,
        ).toBe(false);
        expect(
          [...left, ...right].some((line) => line.startsWith('refuses')),
          `byte ${at}`,
        ).toBe(true);
      }
    }
  });

  it('refuses a handshake when the adoption number of a proof is changed in transit', () => {
    const tamper: Side['tamper'] = (sent) =>
      sent.frame === linkFrameTypes.proof ? { ...sent, id: 9 } : sent;
    expect(shake({ key }, { key, tamper }).a).toEqual(['refuses: key-wrong']);
    expect(shake({ key, tamper }, { key }).b).toEqual(['refuses: key-wrong']);
  });

  it('refuses a handshake when the proof is missing, truncated or reflected', () => {
    for (const length of [0, 31]) {
      const tamper: Side['tamper'] = (sent) =>
        sent.frame === linkFrameTypes.proof
          ? { ...sent, payload: sent.payload?.subarray(0, length) ?? nothing }
          : sent;
      expect(shake({ key }, { key, tamper }).a).toEqual(['refuses: key-wrong']);
    }
    // A peer without the key sends the other side's proof back as its own.
    const thief = helloOf('a');
    const acceptor = new LinkHandshake({
      role: 'acceptor',
      own: helloOf('b'),
      mac: mac(key),
      seen: () => 0,
    });
    acceptor.step({ type: 'start' });
    const frame = (type: number, payload: Uint8Array): readonly LinkHandshakeEffect[] =>
      acceptor.step({ type: 'frame', frame: type, kind: 0, id: 0, payload });
    const stolen = frame(linkFrameTypes.hello, encodeHello(thief)).find(
      (effect) => effect.type === 'send' && effect.frame === linkFrameTypes.proof,
    );
    const payload = stolen?.type === 'send' ? (stolen.payload ?? nothing) : nothing;
    expect(payload.length).toBe(32);
    expect(frame(linkFrameTypes.proof, payload).at(-1)).toMatchObject({ refusal: { reason: 'key-wrong' } });
  });

  it('refuses a handshake when an unexpected frame arrives', () => {
    const all = Object.values(linkFrameTypes).filter((type) => type !== linkFrameTypes.refuse);
    for (const role of ['dialler', 'acceptor'] as const) {
      for (const type of all) {
        const handshake = new LinkHandshake({ role, own: helloOf('b'), mac: mac(key), seen: () => 0 });
        handshake.step({ type: 'start' });
        const effects = handshake.step({ type: 'frame', frame: type, kind: 0, id: 0, payload: nothing });
        expect(effects.at(-1), `${role} ${type}`).toMatchObject({
          refusal: { reason: 'malformed' },
          there: false,
        });
        expect(effects.at(-2)).toMatchObject({ type: 'send', frame: linkFrameTypes.refuse });
        expect(handshake.step({ type: 'frame', frame: type, kind: 0, id: 0, payload: nothing })).toEqual(
          [],
        );
      }
    }
  });

  it('sanitises and truncates a refusal reason that has control characters', () => {
    const handshake = new LinkHandshake({
      role: 'dialler',
      own: helloOf('a'),
      mac: undefined,
      seen: () => 0,
    });
    handshake.step({ type: 'start' });
    const payload = new TextEncoder().encode(`\u001b[31mred${'x'.repeat(1000)}`);
    const [effect] = handshake.step({
      type: 'frame',
      frame: linkFrameTypes.refuse,
      kind: 999,
      id: 0,
      payload,
    });
    expect(effect).toMatchObject({ refusal: { reason: 'malformed' }, there: true });
    const why = effect?.type === 'refused' ? effect.refusal.why : '';
    expect(why).toMatch(/^\?\[31mredx+$/);
    expect(why.length).toBe(200);
    expect(encodeReasonText('ä'.repeat(200)).length).toBe(200);
    expect(new Set(Object.values(connectionRefusalCodes)).size).toBe(
      Object.keys(connectionRefusalCodes).length,
    );
  });
});

describe('a transcript', () => {
  it('a transcript changes with the role, version, adoption number and boundary between hellos', () => {
    const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
    const of = {
      role: 'dialler',
      version: 1,
      seen: 0,
      dialler: bytes('ab'),
      acceptor: bytes('c'),
    } as const;
    const others = [
      of,
      { ...of, role: 'acceptor' as const },
      { ...of, version: 2 },
      { ...of, seen: 1 },
      { ...of, dialler: bytes('a'), acceptor: bytes('bc') },
    ];
    expect(new Set(others.map((one) => Buffer.from(handshakeTranscript(one)).toString('hex'))).size).toBe(
      5,
    );
  });
});
