import { describe, expect, it } from 'vitest';
import { handshakeTranscript } from './core/transcript.ts';
import { decodeHello, encodeHello, type HelloMessage } from './hello.ts';
import { OutgoingFrameBuffer } from './outbox.ts';
import { utf8Bytes } from './testing/process.ts';
import { frameHeaderProblem, linkFrameTypes, linkVersionMax, magic } from './wire.ts';

/**
 * The bytes that other versions expect. Changing them without a new version, which the handshake can
 * negotiate, breaks every running system.
 */
const golden = {
  version: 3,
  magic: '484f4c444c4e4b31',
  frames: [
    '00000000 10 00 0000 00000000',
    '00000003 11 00 1234 00000000 616263',
    '00000003 12 00 0001 00000002 616263',
    '00000003 13 00 0000 00000002 616263',
    '00000003 14 00 0000 00000002 616263',
    '00000003 15 00 ffff ffffffff 616263',
    '00000003 16 00 0000 00000003 616263',
    '00000000 17 00 0000 00000003',
    '00000003 18 00 0000 00000003 616263',
    '00000004 19 00 0000 00000003 00010000',
    '00000000 1a 00 0000 00000000',
    `00000037 1b 00 0000 00000000 ${'30'.repeat(55)}`,
    '00000000 1c 00 0000 00000002',
  ],
  hello: `0001 0002 01 ${'aa'.repeat(32)} 00040000 0e 3132372e302e302e313a38303930 01 73 0003 010203`,
  /**
   * The HMAC input of the dialling side's proof, with connection number 7 and hello frames of 3 and 2 bytes.
   */
  transcript: '686f6c6466617374206c696e6b20310a 01 00000001 00000007 00000003 616263 7879',
  adoption: '00000000 03 00 0000 00000009',
  refusal: '00000003 04 00 0008 00000000 6e6f21',
};

const hello: HelloMessage = {
  versionMin: 1,
  versionMax: 2,
  keyed: true,
  nonce: new Uint8Array(32).fill(0xaa),
  streamWindowBytes: 256 * 1024,
  address: '127.0.0.1:8090',
  session: 's',
  payload: new Uint8Array([1, 2, 3]),
};

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

function squeezed(text: string): string {
  return text.replaceAll(' ', '');
}

function frameHex(type: number, kind?: number, id?: number, payload?: Uint8Array): string {
  const out = new OutgoingFrameBuffer();
  out.frame(type, kind, id, payload);
  return hex(out.take() ?? new Uint8Array(0));
}

const abc = new Uint8Array([97, 98, 99]);

describe('the wire format', () => {
  it('encodes frames as the golden bytes of version 3', () => {
    expect(linkVersionMax).toBe(golden.version);
    expect(hex(magic)).toBe(golden.magic);
    const { heartbeat, message, request, answer, rejection, close, credit, trace } = linkFrameTypes;
    const { streamOpen, streamData, streamEnd, streamReset, refuse, adopt } = linkFrameTypes;
    const frames = [
      frameHex(heartbeat),
      frameHex(message, 0x1234, 0, abc),
      frameHex(request, 1, 2, abc),
      frameHex(answer, 0, 2, abc),
      frameHex(rejection, 0, 2, abc),
      frameHex(streamOpen, 0xffff, 0xffff_ffff, abc),
      frameHex(streamData, 0, 3, abc),
      frameHex(streamEnd, 0, 3),
      frameHex(streamReset, 0, 3, abc),
      frameHex(credit, 0, 3, new Uint8Array([0, 1, 0, 0])),
      frameHex(close),
      frameHex(trace, 0, 0, utf8Bytes('0'.repeat(55))),
      frameHex(linkFrameTypes.cancel, 0, 2),
    ];
    expect(frames).toEqual(golden.frames.map(squeezed));
    expect(frameHex(adopt, 0, 9)).toBe(squeezed(golden.adoption));
    expect(frameHex(refuse, 8, 0, utf8Bytes('no!'))).toBe(squeezed(golden.refusal));
  });

  it('encodes hellos and proof transcripts as the golden bytes', () => {
    expect(hex(encodeHello(hello))).toBe(squeezed(golden.hello));
    expect(decodeHello(encodeHello(hello))).toEqual(hello);
    const proved = handshakeTranscript({
      role: 'dialler',
      version: 1,
      seen: 7,
      dialler: abc,
      acceptor: utf8Bytes('xy'),
    });
    expect(hex(proved)).toBe(squeezed(golden.transcript));
  });
});

describe('a frame header', () => {
  it('a frame header is rejected for an unknown type, a wrong length or a non-zero unused field', () => {
    const { heartbeat, message, request, streamEnd, credit, proof } = linkFrameTypes;
    type Header = readonly [number, number, number, number, number];
    const good: readonly Header[] = [
      [heartbeat, 0, 0, 0, 0],
      [message, 0, 9, 0, 100],
      [request, 0, 9, 9, 0],
      [streamEnd, 0, 0, 9, 0],
      [credit, 0, 0, 9, 4],
      [proof, 0, 0, 9, 32],
    ];
    const bad: readonly Header[] = [
      [0, 0, 0, 0, 0],
      [5, 0, 0, 0, 0],
      [27, 0, 0, 0, 54],
      [29, 0, 0, 0, 0],
      [255, 0, 0, 0, 0],
      [heartbeat, 0, 0, 0, 1],
      [heartbeat, 0, 1, 0, 0],
      [message, 1, 9, 0, 100],
      [message, 0, 9, 1, 100],
      [streamEnd, 0, 1, 9, 0],
      [streamEnd, 0, 0, 9, 1],
      [credit, 0, 0, 9, 3],
      [proof, 0, 0, 9, 31],
    ];
    for (const header of good) expect(frameHeaderProblem(...header), String(header)).toBeUndefined();
    for (const header of bad)
      expect(frameHeaderProblem(...header), String(header)).toMatch(/^sent a frame of /);
  });
});

describe('a hello', () => {
  const bytes = encodeHello(hello);

  it('a hello ignores trailing bytes that a later version may append', () => {
    const named = { ...hello, service: 'a' };
    expect(hex(encodeHello(named))).toBe(`${hex(bytes)}0161`);
    expect(decodeHello(new Uint8Array([...encodeHello(named), 1, 2, 3]))).toEqual(named);
  });

  it('a hello is rejected when it is truncated at any length', () => {
    for (let length = 0; length < bytes.length; length++) {
      expect(decodeHello(bytes.subarray(0, length)), `${length}`).toBeUndefined();
    }
  });

  it('a hello is rejected with an invalid address, session or flag, or an oversized payload', () => {
    expect(decodeHello(encodeHello({ ...hello, address: '' }))).toBeUndefined();
    expect(decodeHello(encodeHello({ ...hello, session: 'x'.repeat(65) }))).toBeUndefined();
    expect(decodeHello(encodeHello({ ...hello, session: 'a life: x~' }))).toBeDefined();
    for (const session of ['a\n', '\u001b[2J', 'ä', '\u202e']) {
      expect(decodeHello(encodeHello({ ...hello, session })), session).toBeUndefined();
    }
    for (const address of ['a', 'a:0', 'a b:1', 'a\n:1', '\u001b[2J:1', '\u202ea:1', '[:\u0085:]:1']) {
      expect(decodeHello(encodeHello({ ...hello, address })), address).toBeUndefined();
    }
    expect(decodeHello(encodeHello({ ...hello, payload: new Uint8Array(1025) }))).toBeUndefined();
    const wrongText = bytes.slice();
    wrongText[45] = 0xff;
    expect(decodeHello(wrongText)).toBeUndefined();
    const wrongFlag = bytes.slice();
    wrongFlag[4] = 2;
    expect(decodeHello(wrongFlag)).toBeUndefined();
  });
});
