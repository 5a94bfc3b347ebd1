import {
  conformanceCasesForRfcRule,
  expectedBadRequestOutcome,
  expectedForwardedOutcome,
  expectedRejectionWithStatus,
  type HttpConformanceCase,
  rawGetRequest,
  rawHttpHead,
} from '../case.ts';

const withHost = (...values: readonly string[]): string =>
  rawHttpHead('GET /probe HTTP/1.1', ...values.map((value) => `Host: ${value}`));

export const headerFieldCases: readonly HttpConformanceCase[] = [
  ...conformanceCasesForRfcRule('9110 5.5', expectedForwardedOutcome, {
    'names in any case, tab before a value, empty value': rawHttpHead(
      'GET /probe HTTP/1.1',
      'hOsT:\tprobe',
      'Empty:',
    ),
    'only white space for a value': rawGetRequest('X-Blank:   '),
    'text that is not ASCII in a value': rawGetRequest('X-Name: J\xc3\xbcrgen'),
  }),
  ...conformanceCasesForRfcRule('9112 5.2', expectedBadRequestOutcome, {
    'folded with a space': rawGetRequest('X-Test: a', ' b'),
    'folded with a tab': rawGetRequest('X-Test: a', '\tb'),
  }),
  ...conformanceCasesForRfcRule('9112 5.1', expectedBadRequestOutcome, {
    'space before the colon': rawGetRequest('X-Test : a'),
    'tab before the colon': rawGetRequest('X-Test\t: a'),
    'no name': rawGetRequest(': a'),
    'no colon': rawGetRequest('X-Test'),
    'brackets in a name': rawGetRequest('X[Test]: a'),
    'tab in a name': rawGetRequest('X\tTest: a'),
    'NUL in a name': rawGetRequest('X\0Test: a'),
    'UTF-8 in a name': rawGetRequest('X-T\xc3\xabst: a'),
  }),
  ...conformanceCasesForRfcRule('9110 5.5', expectedBadRequestOutcome, {
    'NUL in a value': rawGetRequest('X-Test: a\0b'),
    'BEL, BS and VT in a value': rawGetRequest('X-Test: a\x07\x08\x0bb'),
    'DEL in a value': rawGetRequest('X-Test: a\x7f'),
    'NUL in a cookie': rawGetRequest('Cookie: a=\0b'),
    'control characters in a cookie': rawGetRequest('Cookie: a=\x01\x02'),
  }),
  ...conformanceCasesForRfcRule('9112 2.2', expectedBadRequestOutcome, {
    'field ended by LF': rawGetRequest('X-Test: a\nX-Other: b'),
    'CR in a value': rawGetRequest('X-Test: a\rb'),
    'CR before a field': rawGetRequest('\rX-Test: a'),
    'head ended by LF': rawGetRequest().slice(0, -2).concat('\n\n'),
  }),
  ...conformanceCasesForRfcRule('9112 3.2', expectedBadRequestOutcome, {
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
  ...conformanceCasesForRfcRule('9110 5.4', expectedForwardedOutcome, {
    'Cookie twice': rawGetRequest('Cookie: a=1', 'Cookie: b=2'),
    'empty Cookie': rawGetRequest('Cookie: '),
    'Cookie of separators only': rawGetRequest('Cookie: ===;;;'),
    'a thousand cookies': rawGetRequest(
      `Cookie: ${Array.from({ length: 1_000 }, (_, n) => `k${n}=v`).join('; ')}`,
    ),
    'condition on what the client has': rawGetRequest(
      'If-None-Match: W/"a", *',
      'If-Modified-Since: not a date',
    ),
    'Range that is none': rawGetRequest('Range: bytes=abc-xyz'),
    'a thousand ranges': rawGetRequest(`Range: bytes=${'0-,'.repeat(999)}0-`),
    'Accept that nobody can meet': rawGetRequest('Accept: application/x-nonsense'),
  }),
  ...conformanceCasesForRfcRule('6585 5', expectedRejectionWithStatus(431), {
    'a value of 100 KB': rawGetRequest(`X-Test: ${'a'.repeat(100_000)}`),
    'a cookie of 64 KB': rawGetRequest(`Cookie: a=${'b'.repeat(65_536)}`),
    'a name of 100 KB': rawGetRequest(`${'a'.repeat(100_000)}: a`),
    'ten thousand fields': rawGetRequest(...Array.from({ length: 10_000 }, (_, n) => `X-${n}: a`)),
  }),
  ...conformanceCasesForRfcRule('9110 15.5.15', expectedRejectionWithStatus(414), {
    'a target of 100 KB': rawHttpHead(`GET /probe?${'a'.repeat(100_000)} HTTP/1.1`, 'Host: probe'),
  }),
  ...conformanceCasesForRfcRule('9112 3', expectedBadRequestOutcome, {
    'a method of 100 KB': rawHttpHead(`${'A'.repeat(100_000)} /probe HTTP/1.1`),
  }),
  ...conformanceCasesForRfcRule('9112 3', expectedForwardedOutcome, {
    'a target of 8,000 bytes': rawHttpHead(`GET /probe?${'a'.repeat(7_990)} HTTP/1.1`, 'Host: probe'),
  }),
];
