import { describe, expect, it } from 'vitest';
import { connectionOptions, lengthOf, option } from './framing.ts';
import { FieldNames, field, HeadReader, limits } from './index.ts';

describe('a length', () => {
  it('is a number in decimal digits', () => {
    expect(['0', '7', '10', '999999999999999'].map(lengthOf)).toEqual([0, 7, 10, 999_999_999_999_999]);
    for (const value of ['', '+1', '-1', '01', '0x1', '1 ', '1,1', '1.0', '\xb2', '1'.repeat(16)]) {
      expect(lengthOf(value), value).toBeUndefined();
    }
  });
});

describe('Connection', () => {
  function read(value: string, ...fields: string[]) {
    const head = new HeadReader(new FieldNames({ 'x-own': field.firstOwn }), limits, 'trailer');
    head.take(Buffer.from([...fields, '', ''].join('\r\n')), 0);
    const options = connectionOptions(head, value);
    const hops = fields.filter((_, index) => head.codeAt(index) === field.hop);
    return { options, hops };
  }

  it('marks the fields it names, whatever their case, before it and behind', () => {
    const fields = ['X-Secret: 1', 'A: 2', 'x-secret: 3', 'X-SECRET-NOT: 4'];
    expect(read('close , \tX-secret', ...fields)).toEqual({
      options: option.close,
      hops: ['X-Secret: 1', 'x-secret: 3'],
    });
  });

  it('cannot take away what has a meaning', () => {
    expect(read('host, content-length, x-own', 'Host: a', 'Content-Length: 1', 'X-Own: 1').hops).toEqual(
      [],
    );
  });

  it.each(['a,', ' '])('with thousands of %j is read in no time', (text) => {
    const fields = Array.from({ length: limits.fieldsMax }, (_, index) => `X-${index}: 1`);
    const value = `a${text.repeat(limits.headBytesMax / text.length)}b`;
    const before = process.threadCpuUsage();
    for (let n = 0; n < 5; n++) read(value, ...fields);
    // It was half a second and more when each name, or the end of each white space, was looked for anew.
    expect(process.threadCpuUsage(before).user).toBeLessThan(150_000);
  });
});
