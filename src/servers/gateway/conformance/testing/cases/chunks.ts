import {
  conformanceCasesForRfcRule,
  type ExpectedHttpOutcome,
  expectedBadRequestOutcome,
  expectedForwardedOutcome,
  type HttpConformanceCase,
  rawChunkedRequest,
} from '../case.ts';

/** Builds cases from chunked bodies and the content that the upstream must receive. */
const heard = (
  bodies: Readonly<Record<string, readonly [string | readonly string[], string]>>,
): HttpConformanceCase[] =>
  Object.entries(bodies).map(([name, [body, heard]]) => ({
    name,
    rule: '9112 7.1',
    sent: typeof body === 'string' ? rawChunkedRequest(body) : [rawChunkedRequest(''), ...body],
    expected: expectedForwardedOutcome,
    heard,
  }));

const size = (line: string): string => rawChunkedRequest(`${line}\r\nhello\r\n0\r\n\r\n`);
const trailer = (line: string): string => rawChunkedRequest(`5\r\nhello\r\n0\r\n${line}\r\n\r\n`);
const bad: ExpectedHttpOutcome = expectedBadRequestOutcome;

export const chunkedEncodingCases: readonly HttpConformanceCase[] = [
  ...heard({
    'one chunk': ['5\r\nhello\r\n0\r\n\r\n', 'hello'],
    'two chunks': ['5\r\nhello\r\n6\r\n world\r\n0\r\n\r\n', 'hello world'],
    'no chunk but the last': ['0\r\n\r\n', ''],
    'sizes in capitals and small letters': [
      'A\r\nhelloworld\r\nc\r\nhello, world\r\n0\r\n\r\n',
      'helloworldhello, world',
    ],
    'chunks that come late': [['5\r\nhel', 'lo\r\n', '0\r\n', '\r\n'], 'hello'],
    'an extension': ['5;a=b;c\r\nhello\r\n0\r\n\r\n', 'hello'],
    'a trailer': ['5\r\nhello\r\n0\r\nX-Sum: 1\r\n\r\n', 'hello'],
  }),
  ...conformanceCasesForRfcRule('9112 7.1', bad, {
    'size 0x5': size('0x5'),
    'size +5': size('+5'),
    'size +0': rawChunkedRequest('+0\r\n\r\n'),
    'size -1': size('-1'),
    'size 1_0': size('1_0'),
    'size in words': size('five'),
    'no size': size(''),
    'size beyond 64 bits': size('FFFFFFFFFFFFFFFF0'),
    'space before a size': size(' 5'),
    'space behind a size': size('5 '),
    'size ended by LF': rawChunkedRequest('5\nhello\r\n0\r\n\r\n'),
    'size ended by CR': rawChunkedRequest('5\rhello\r\n0\r\n\r\n'),
    'data longer than their size': rawChunkedRequest('5\r\nhello!!\r\n0\r\n\r\n'),
    'data without a line end': rawChunkedRequest('5\r\nhello0\r\n\r\n'),
    'data ended by LF': rawChunkedRequest('5\r\nhello\n0\r\n\r\n'),
    'last line ended by LF': rawChunkedRequest('5\r\nhello\r\n0\r\n\n'),
  }),
  ...conformanceCasesForRfcRule('9112 7.1.1', bad, {
    'extension without a name': size('5;'),
    'extension with a bad name': size('5;a[=b'),
    'extension with NUL': size('5;a\0'),
    'extension with CR': size('5;a\rb'),
    'extension ended by LF': rawChunkedRequest('5;\nhello\r\n0\r\n\r\n'),
    'extension of 64 KB': size(`5;a=${'b'.repeat(65_536)}`),
  }),
  ...conformanceCasesForRfcRule('9110 6.5.1', bad, {
    'Content-Length in a trailer': trailer('Content-Length: 50'),
    'Transfer-Encoding in a trailer': trailer('Transfer-Encoding: chunked'),
    'Host in a trailer': trailer('Host: other.example'),
    'space before a colon in a trailer': trailer('X-Sum : 1'),
  }),
];
