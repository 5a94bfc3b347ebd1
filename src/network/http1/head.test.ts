import { describe, expect, it } from 'vitest';
import {
  HeaderNameMatcher,
  HttpHeadParser,
  headerFieldCodes,
  httpHeadIncomplete,
  httpHeadInvalid,
  limits,
} from './index.ts';
import { parseAtEveryChunkBoundary } from './testing/splits.ts';

const line = 'GET / HTTP/1.1\r\nHost: shop\r\n';

describe('headers', () => {
  it('headers are trimmed of surrounding white space and otherwise unchanged', () => {
    const { messages } = parseAtEveryChunkBoundary(
      `${line}A:1\r\nB: \t 2 \t 3 \t \r\nC:\r\nD:  \t\r\nE: \xfc"\x80\r\n` +
        "x-OWN:\t4\r\n!#$%&'*+-.^_`|~9: :5:\r\n\r\n",
    );
    expect(messages[0]?.fields).toEqual([
      ['host', 'shop', headerFieldCodes.host],
      ['a', '1', headerFieldCodes.ordinary],
      ['b', '2 \t 3', headerFieldCodes.ordinary],
      ['c', '', headerFieldCodes.ordinary],
      ['d', '', headerFieldCodes.ordinary],
      ['e', '\xfc"\x80', headerFieldCodes.ordinary],
      ['x-own', '4', headerFieldCodes.firstOwn],
      ["!#$%&'*+-.^_`|~9", ':5:', headerFieldCodes.ordinary],
    ]);
  });

  const refusedFields: [string, RegExp][] = [
    ['X: 1\r\n 2', /folded/],
    ['X: 1\r\n\t2', /folded/],
    [' X: 1', /folded/],
    ['X : 1', /space before its colon/],
    ['X\t: 1', /space before its colon/],
    ['X Y: 1', /space before its colon/],
    [': 1', /name that is not valid/],
    ['X[]: 1', /name that is not valid/],
    ['X\0: 1', /name that is not valid/],
    ['\xfc: 1', /name that is not valid/],
    ['X', /no colon/],
    ['X\nY: 1', /no colon/],
    ['X: 1\nY: 2', /bare line feed/],
    ['X: 1\rY: 2', /bare carriage return/],
    ['X: 1\r\rY: 2', /bare carriage return/],
    ['X: 1\r\n\rY: 2', /bare carriage return/],
  ];
  for (const character of '\0\x01\x07\x0b\x0c\x1f\x7f') {
    refusedFields.push([`X: a${character}b`, /control character/]);
  }
  it.each(refusedFields)('headers are rejected when malformed: %j', (fields, message) => {
    const { messages, problem } = parseAtEveryChunkBoundary(`${line}${fields}\r\n\r\n`);
    expect(messages).toEqual([]);
    expect(problem).toEqual({ status: 400, message: expect.stringMatching(message) });
  });

  it('headers must end with CRLF CRLF, not a bare CR or LF', () => {
    expect(parseAtEveryChunkBoundary(`${line}\n`).problem?.status).toBe(400);
    expect(parseAtEveryChunkBoundary(`${line}\r`)).toMatchObject({ messages: [], problem: undefined });
  });
});

describe('a head that is too large', () => {
  const small = { headBytesMax: 64, fieldsMax: 2 };
  const read = (text: string) => parseAtEveryChunkBoundary(text, { limits: small });
  const padded = (length: number): string => {
    const rest = `${line}X: \r\n\r\n`;
    return rest.replace('X: ', `X: ${'x'.repeat(length - rest.length)}`);
  };

  it('a head is rejected with 431 one byte over the limit', () => {
    expect(read(padded(64)).messages).toHaveLength(1);
    expect(read(padded(65)).problem).toEqual({
      status: 431,
      message: 'The header is too large: 64 bytes and 2 headers are allowed.',
    });
  });

  it('a head is rejected with 431 when it has too many headers', () => {
    expect(read('GET / HTTP/1.1\r\nHost: a\r\nB:\r\n\r\n').messages).toHaveLength(1);
    expect(read('GET / HTTP/1.1\r\nHost: a\r\nB:\r\nC:\r\n\r\n').problem?.status).toBe(431);
  });

  it('an overlong target or method gets a specific error', () => {
    expect(read(`GET /${'a'.repeat(80)}`).problem?.status).toBe(414);
    expect(read('A'.repeat(80)).problem?.message).toMatch(/method that is too long/);
  });

  it('an oversized head gets the same error whatever invalid bytes follow beyond the limit', () => {
    expect(read(`GET /${'a'.repeat(80)}\0`).problem?.status).toBe(414);
  });
});

describe('HeadReader', () => {
  const whole = Buffer.from(`${line}A: 1\r\nConnection: x\r\nB:2\r\nB: 3 \r\n\r\nrest`);

  it('returns the header lines verbatim, except those marked as dropped', () => {
    const head = new HttpHeadParser(new HeaderNameMatcher(), limits, 'request');
    expect(head.take(whole, 0)).toBe(whole.length - 'rest'.length);
    const dropped = (...codes: number[]): Uint8Array => {
      const marks = new Uint8Array(32);
      for (const code of codes) marks[code] = 1;
      return marks;
    };
    expect(head.linesWithout(dropped())).toBe('Host: shop\r\nA: 1\r\nConnection: x\r\nB:2\r\nB: 3 \r\n');
    expect(head.linesWithout(dropped(headerFieldCodes.connection))).toBe(
      'Host: shop\r\nA: 1\r\nB:2\r\nB: 3 \r\n',
    );
    head.recode(4, headerFieldCodes.hop);
    expect(
      head.linesWithout(dropped(headerFieldCodes.host, headerFieldCodes.connection, headerFieldCodes.hop)),
    ).toBe('A: 1\r\nB:2\r\n');
    expect(
      head.linesWithout(
        dropped(
          headerFieldCodes.ordinary,
          headerFieldCodes.host,
          headerFieldCodes.connection,
          headerFieldCodes.hop,
        ),
      ),
    ).toBe('');
  });

  it('does not count a leading empty line as the start of a head', () => {
    const head = new HttpHeadParser(new HeaderNameMatcher(), limits, 'request');
    expect([head.take(Buffer.from('\r\n'), 0), head.hasBegun]).toEqual([httpHeadIncomplete, false]);
    expect([head.take(Buffer.from('G'), 0), head.hasBegun]).toEqual([httpHeadIncomplete, true]);
    head.reset();
    expect(head.hasBegun).toBe(false);
  });

  it('rejects all input after an error until it is reset', () => {
    const head = new HttpHeadParser(new HeaderNameMatcher(), limits, 'request');
    expect(head.take(Buffer.from('\rx'), 0)).toBe(httpHeadInvalid);
    expect(head.take(Buffer.from('\n'), 0)).toBe(httpHeadInvalid);
    expect(head.take(whole, 0)).toBe(httpHeadInvalid);
    head.reset();
    expect(head.take(whole, 0)).toBeGreaterThan(0);
  });
});
