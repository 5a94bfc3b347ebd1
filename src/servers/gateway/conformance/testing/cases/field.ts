import {
  type ConformanceCase,
  casesWithRule,
  get,
  isForwarded,
  rawHttpHead,
  refused,
  refusedWith,
} from '../case.ts';

const withHost = (...values: readonly string[]): string =>
  rawHttpHead('GET /probe HTTP/1.1', ...values.map((value) => `Host: ${value}`));

export const fieldCases: readonly ConformanceCase[] = [
  ...casesWithRule('9110 5.5', isForwarded, {
    'names in any case, tab before a value, empty value': rawHttpHead(
      'GET /probe HTTP/1.1',
      'hOsT:\tprobe',
      'Empty:',
    ),
    'only white space for a value': get('X-Blank:   '),
    'text that is not ASCII in a value': get('X-Name: J\xc3\xbcrgen'),
  }),
  ...casesWithRule('9112 5.2', refused, {
    'folded with a space': get('X-Test: a', ' b'),
    'folded with a tab': get('X-Test: a', '\tb'),
  }),
  ...casesWithRule('9112 5.1', refused, {
    'space before the colon': get('X-Test : a'),
    'tab before the colon': get('X-Test\t: a'),
    'no name': get(': a'),
    'no colon': get('X-Test'),
    'brackets in a name': get('X[Test]: a'),
    'tab in a name': get('X\tTest: a'),
    'NUL in a name': get('X\0Test: a'),
    'UTF-8 in a name': get('X-T\xc3\xabst: a'),
  }),
  ...casesWithRule('9110 5.5', refused, {
    'NUL in a value': get('X-Test: a\0b'),
    'BEL, BS and VT in a value': get('X-Test: a\x07\x08\x0bb'),
    'DEL in a value': get('X-Test: a\x7f'),
    'NUL in a cookie': get('Cookie: a=\0b'),
    'control characters in a cookie': get('Cookie: a=\x01\x02'),
  }),
  ...casesWithRule('9112 2.2', refused, {
    'field ended by LF': get('X-Test: a\nX-Other: b'),
    'CR in a value': get('X-Test: a\rb'),
    'CR before a field': get('\rX-Test: a'),
    'head ended by LF': get().slice(0, -2).concat('\n\n'),
  }),
  ...casesWithRule('9112 3.2', refused, {
    'no Host': withHost(),
    'Host twice': withHost('probe', 'other.example'),
    'Host twice, the same': withHost('probe', 'probe'),
    'two hosts in one': withHost('probe, other.example'),
    'Host with a user': withHost('me@probe'),
    'Host with a path': withHost('probe/probe'),
    'Host with white space': withHost('probe other'),
    'Host with two ports': withHost('probe:1:2'),
    'empty Host': withHost(''),
  }),
  ...casesWithRule('9110 5.4', isForwarded, {
    'Cookie twice': get('Cookie: a=1', 'Cookie: b=2'),
    'empty Cookie': get('Cookie: '),
    'Cookie of separators only': get('Cookie: ===;;;'),
    'a thousand cookies': get(`Cookie: ${Array.from({ length: 1_000 }, (_, n) => `k${n}=v`).join('; ')}`),
    'condition on what the client has': get('If-None-Match: W/"a", *', 'If-Modified-Since: not a date'),
    'Range that is none': get('Range: bytes=abc-xyz'),
    'a thousand ranges': get(`Range: bytes=${'0-,'.repeat(999)}0-`),
    'Accept that nobody can meet': get('Accept: application/x-nonsense'),
  }),
  ...casesWithRule('6585 5', refusedWith(431), {
    'a value of 100 KB': get(`X-Test: ${'a'.repeat(100_000)}`),
    'a cookie of 64 KB': get(`Cookie: a=${'b'.repeat(65_536)}`),
    'a name of 100 KB': get(`${'a'.repeat(100_000)}: a`),
    'ten thousand fields': get(...Array.from({ length: 10_000 }, (_, n) => `X-${n}: a`)),
  }),
  ...casesWithRule('9110 15.5.15', refusedWith(414), {
    'a target of 100 KB': rawHttpHead(`GET /probe?${'a'.repeat(100_000)} HTTP/1.1`, 'Host: probe'),
  }),
  ...casesWithRule('9112 3', refused, {
    'a method of 100 KB': rawHttpHead(`${'A'.repeat(100_000)} /probe HTTP/1.1`),
  }),
  ...casesWithRule('9112 3', isForwarded, {
    'a target of 8,000 bytes': rawHttpHead(`GET /probe?${'a'.repeat(7_990)} HTTP/1.1`, 'Host: probe'),
  }),
];
