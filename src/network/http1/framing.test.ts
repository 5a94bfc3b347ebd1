import { describe, expect, it } from 'vitest';
import { connectionOptionBits, parseConnectionHeader, parseContentLength } from './framing.ts';
import { HeaderNameMatcher, HttpHeadParser, headerFieldCodes, limits } from './index.ts';

describe('Content-Length', () => {
  it('Content-Length accepts only plain decimal digits without leading zeros', () => {
    expect(['0', '7', '10', '999999999999999'].map(parseContentLength)).toEqual([
      0, 7, 10, 999_999_999_999_999,
    ]);
    for (const value of ['', '+1', '-1', '01', '0x1', '1 ', '1,1', '1.0', '\xb2', '1'.repeat(16)]) {
      expect(parseContentLength(value), value).toBeUndefined();
    }
  });
});

describe('the Connection header', () => {
  function read(value: string, ...fields: string[]) {
    const head = new HttpHeadParser(
      new HeaderNameMatcher({ 'x-own': headerFieldCodes.firstOwn }),
      limits,
      'trailer',
    );
    head.take(Buffer.from([...fields, '', ''].join('\r\n')), 0);
    const options = parseConnectionHeader(head, value);
    const hops = fields.filter((_, index) => head.codeAt(index) === headerFieldCodes.hop);
    return { options, hops };
  }

  it('Connection marks the headers that it names as hop-by-hop, in any case and position', () => {
    const fields = ['X-Secret: 1', 'A: 2', 'x-secret: 3', 'X-SECRET-NOT: 4'];
    expect(read('close , \tX-secret', ...fields)).toEqual({
      options: connectionOptionBits.close,
      hops: ['X-Secret: 1', 'x-secret: 3'],
    });
  });

  it('Connection cannot mark Host, Content-Length or a custom known header as hop-by-hop', () => {
    expect(read('host, content-length, x-own', 'Host: a', 'Content-Length: 1', 'X-Own: 1').hops).toEqual(
      [],
    );
  });

  it.each(['a,', ' '])('a Connection header is parsed quickly with thousands of %j', (text) => {
    const fields = Array.from({ length: limits.fieldsMax }, (_, index) => `X-${index}: 1`);
    const value = `a${text.repeat(limits.headBytesMax / text.length)}b`;
    const before = process.threadCpuUsage();
    for (let n = 0; n < 5; n++) read(value, ...fields);
    // Rescanning for each name or each run of white space would take half a second or more.
    expect(process.threadCpuUsage(before).user).toBeLessThan(150_000);
  });
});
