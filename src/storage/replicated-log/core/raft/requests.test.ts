import { describe, expect, it } from 'vitest';
import { forEachSeed, randomText } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import { collectChunks } from '../../testing/core-disk.ts';
import { DeduplicationTable, generatedKeyPrefix } from './requests.ts';

const bytes = (text: string): Uint8Array => Buffer.from(text);

function textOf(requests: DeduplicationTable, request: string): string | undefined {
  const answered = requests.resultOf(request);
  return answered && `${answered.index} ${Buffer.from(answered.result)}`;
}

describe('the request deduplication table', () => {
  it('holds only the bytes of a result, also after a restore', () => {
    const requests = new DeduplicationTable(2);
    const restored = new DeduplicationTable(2);
    requests.keep('a', 1, bytes('pooled'));
    restored.restore(collectChunks(requests.snapshot()));
    for (const each of [requests, restored]) expect(each.resultOf('a').result.buffer.byteLength).toBe(6);
  });

  it('drops no result of a chosen key for those of generated keys', () => {
    const requests = new DeduplicationTable(10, 10);
    requests.setVersion(3);
    requests.keep('a', 1, bytes('first'));
    for (const index of [2, 3]) requests.keep(generatedKeyPrefix + index, index, bytes('ten bytes.'));
    expect(textOf(requests, 'a')).toBe('1 first');
  });

  it('evicts the oldest request at its entry limit', () => {
    const requests = new DeduplicationTable(2);
    for (const [at, name] of ['a', 'b', 'c'].entries()) requests.keep(name, at, bytes(name));
    expect(['a', 'b', 'c'].map((name) => textOf(requests, name))).toEqual([undefined, '1 b', '2 c']);
  });

  it('evicts the oldest request at its byte limit', () => {
    const requests = new DeduplicationTable(limits.requestsMax);
    const result = new Uint8Array(limits.resultBytesMax);
    const fit = limits.requestBytesMax / limits.resultBytesMax;
    for (let at = 0; at <= fit; at++) requests.keep(`q${at}`, at, result);
    expect([requests.resultOf('q0'), requests.resultOf('q1')?.index]).toEqual([undefined, 1]);
  });

  it('keeps its contents and eviction order across a snapshot', () => {
    forEachSeed(50, (prng) => {
      const requests = new DeduplicationTable(20);
      const names = Array.from({ length: 30 }, (_, at) => `${at}${randomText(prng)}`);
      for (const [at, name] of names.entries()) requests.keep(name, at, prng.bytes(prng.below(50)));
      const next = requests.snapshot();
      requests.keep('later', 99, bytes('x'));
      const again = new DeduplicationTable(20);
      again.keep('before', 1, bytes('y'));
      again.restore(collectChunks(next));
      again.keep('later', 99, bytes('x'));
      for (const name of [...names, 'later', 'before']) {
        expect(textOf(again, name)).toEqual(textOf(requests, name));
      }
    });
  });

  it('splits a large snapshot into bounded chunks', () => {
    const requests = new DeduplicationTable(limits.requestsMax);
    for (let at = 0; at < 10; at++) requests.keep(`q${at}`, at, new Uint8Array(limits.resultBytesMax));
    const chunks = collectChunks(requests.snapshot());
    expect(chunks.length).toBeGreaterThan(2);
    for (const chunk of chunks) {
      expect(chunk.byteLength).toBeLessThan(limits.batchBytesMax + limits.resultBytesMax + 1_000);
    }
  });
});
