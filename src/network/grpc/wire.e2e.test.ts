import { describe, expect, it } from 'vitest';
import { limits } from './limits.ts';
import {
  decodeGrpcStatusMessage,
  encodeGrpcStatusMessage,
  FrameReader,
  formatTimeout,
  frameOf,
  parseTimeout,
} from './wire.ts';

describe('wire', () => {
  it('reassembles messages however the byte stream is split', () => {
    const messages = ['', 'a', 'hello', 'x'.repeat(300)].map((text) => Buffer.from(text));
    const bytes = Buffer.concat(messages.map((message) => frameOf(message)));
    for (let size = 1; size < 20; size++) {
      const reader = new FrameReader();
      const seen: string[] = [];
      for (let at = 0; at < bytes.length; at += size) {
        for (const message of reader.push(bytes.subarray(at, at + size))) seen.push(message.toString());
      }
      expect(seen).toEqual(messages.map((message) => message.toString()));
      expect(reader.unfinishedBytes).toBe(0);
    }
  });

  it('joins a message of many small chunks in linear time', () => {
    const bytes = frameOf(Buffer.alloc(limits.messageBytesMax, 'x'));
    const reader = new FrameReader();
    const startedMs = performance.now();
    let seen: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += 64) seen = reader.push(bytes.subarray(at, at + 64));
    expect(seen.map(({ length }) => length)).toEqual([limits.messageBytesMax]);
    // Copying the partial message for each chunk would mean 65,536 copies of 2 MiB on average, which takes
    // over 10 s.
    expect(performance.now() - startedMs).toBeLessThan(3_000);
  });

  it('refuses a message over the bound by its prefix alone', () => {
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(limits.messageBytesMax + 1, 1);
    expect(() => new FrameReader().push(prefix)).toThrow('over the limit');
  });

  it.each<[unknown, number | undefined]>([
    ['1S', 1_000],
    ['250m', 250],
    ['2M', 120_000],
    ['1H', 3_600_000],
    ['1500u', 1.5],
    ['99999999n', 99.999999],
    ['', undefined],
    ['1', undefined],
    ['-1S', undefined],
    ['1.5S', undefined],
    ['123456789S', undefined],
    [undefined, undefined],
  ])('reads the timeout %s as %s ms', (value, ms) => {
    expect(parseTimeout(value)).toBe(ms);
  });

  it('formats timeouts that parse back to no more than the original', () => {
    for (const ms of [0, 0.4, 1, 999.9, 60_000, 99_999_999, 100_000_000]) {
      expect(parseTimeout(formatTimeout(ms))).toBeLessThanOrEqual(Math.max(1, ms));
    }
  });

  it.each(['plain, with (all) "sorts" of: signs/=?', 'ä 100 %', '🎈\n\t', 'lone \ud800 surrogate'])(
    'round-trips the status message %j',
    (message) => {
      const encoded = encodeGrpcStatusMessage(message);
      expect(encoded).toMatch(/^[\x20-\x7e]*$/);
      expect(decodeGrpcStatusMessage(encoded)).toBe(message.toWellFormed());
    },
  );

  it('bounds the status message without cutting a character', () => {
    for (const prefix of ['', 'a', 'aa', 'aaa', 'aaaa', 'aaaaa']) {
      const message = prefix + '🎈'.repeat(5_000);
      const encoded = encodeGrpcStatusMessage(message);
      expect(encoded.length).toBeLessThanOrEqual(limits.statusMessageLengthMax);
      expect(encoded.length).toBeGreaterThan(limits.statusMessageLengthMax - 12);
      expect(decodeGrpcStatusMessage(encoded)).toMatch(/^a*(🎈)+$/u);
    }
  });
});
