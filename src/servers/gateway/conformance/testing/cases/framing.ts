import {
  conformanceCasesForRfcRule,
  expectedBadRequestOutcome,
  expectedForwardedOutcome,
  expectedForwardThenCloseOutcome,
  expectedRejectionWithStatus,
  type HttpConformanceCase,
  rawGetRequest,
  rawHttpHead,
  rawPostRequest,
  testHostHeaderLine,
} from '../case.ts';

const length = (value: string): string => rawPostRequest(`Content-Length: ${value}`);
const coding = (value: string): string => rawPostRequest(`Transfer-Encoding: ${value}`);
const both = (value: string): string => rawPostRequest(`Transfer-Encoding: ${value}`, 'Content-Length: 5');

/** The head of an HTTP/1.0 request that declares a chunked body. */
const chunkedHttp10Head = rawHttpHead(
  'POST /probe HTTP/1.0',
  testHostHeaderLine,
  'Transfer-Encoding: chunked',
);
const emptyPost = rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, 'Content-Length: 0');
const inner = rawHttpHead('GET /probe/smuggled HTTP/1.1', testHostHeaderLine);

function hidden(...fields: readonly string[]): string {
  const sized = fields.map((field) => field.replace('N', `${5 + inner.length}`));
  return `${rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, ...sized)}0\r\n\r\n${inner}`;
}

export const bodyFramingCases: readonly HttpConformanceCase[] = [
  ...conformanceCasesForRfcRule('9112 6.2', expectedForwardedOutcome, {
    'a length of 0': rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, 'Content-Length: 0'),
    'no length': rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine),
    'tab before the length': length('\t5'),
    'white space around the length': length('   5  '),
  }).map((row) =>
    row.name.includes('white') || row.name.includes('tab') ? { ...row, heard: 'hello' } : row,
  ),
  ...['GET', 'HEAD', 'OPTIONS', 'DELETE'].map((method) => ({
    name: `${method} with a body`,
    rule: '9110 9.3.1',
    sent: `${rawHttpHead(`${method} /probe HTTP/1.1`, testHostHeaderLine, 'Content-Length: 5')}hello`,
    expected: expectedForwardedOutcome,
  })),
  {
    name: 'a body that comes late',
    rule: '9112 6.3',
    sent: [rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, 'Content-Length: 10'), 'hello', 'hello'],
    expected: expectedForwardedOutcome,
    heard: 'hellohello',
  },
  {
    name: 'a body that looks like a request',
    rule: '9112 6.3',
    sent:
      rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, `Content-Length: ${inner.length}`) + inner,
    expected: expectedForwardedOutcome,
    heard: inner,
  },
  ...conformanceCasesForRfcRule('9110 8.6', expectedBadRequestOutcome, {
    'length +5': length('+5'),
    'length -1': length('-1'),
    'length -0': length('-0'),
    'length of many negative digits': length(`-${'9'.repeat(27)}`),
    'length 0x5': length('0x5'),
    'length 0o5': length('0o5'),
    'length 5_0': length('5_0'),
    'length 1 0': length('1 0'),
    'length 5, 5': length('5, 5'),
    'length 5, 5, 5': length('5, 5, 5'),
    'length 5, 10': length('5, 10'),
    'length in words': length('five'),
    'no number for a length': length(''),
    'length beyond 64 bits': length('9'.repeat(20)),
    'length 005': length('005'),
    'length 010, which some take for 8': `${length('010')}hello`,
    'length 00': rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, 'Content-Length: 00'),
    'two lengths': rawPostRequest('Content-Length: 5', 'Content-Length: 10'),
    'the same length twice': rawPostRequest('Content-Length: 5', 'Content-Length: 5'),
    'space behind the name of a second length': rawPostRequest('Content-Length: 5', 'Content-Length : 3'),
    'tab in the name of a second length': rawPostRequest('Content-Length: 5', 'Content\tLength: 3'),
  }),
  ...conformanceCasesForRfcRule('9112 6.3', expectedBadRequestOutcome, {
    'length and chunks': both('chunked'),
    'length and chunks in other letters': rawPostRequest('content-LengtH: 5', 'TransFer-Encoding: Chunked'),
    'length and chunks behind white space': both(' \tchunked '),
    'length and a coding that is no name': both('xchunked'),
    'length and identity': both('identity'),
    'length and no coding': both(''),
    'length and VT before the coding': both('\x0bchunked'),
    'length and FF before the coding': both('\x0cchunked'),
    'length and NUL behind the coding': both('chunked\0'),
    'length and a folded coding': both('\r\n chunked'),
    'length and space before the colon of a coding': rawPostRequest(
      'Transfer-Encoding : chunked',
      'Content-Length: 5',
    ),
    'request hidden by its length': hidden('Content-Length: N', 'Transfer-Encoding: chunked'),
    'request hidden by an odd length': hidden('Content-Length: +N', 'Transfer-Encoding: chunked'),
    'request hidden by a length with a letter': hidden('Content-Length: Nx', 'Transfer-Encoding: chunked'),
    'request hidden by a folded coding': hidden('Transfer-Encoding:\r\n chunked', 'Content-Length: N'),
    'request hidden by a list of codings': hidden('Content-Length: N', 'Transfer-Encoding: , chunked'),
    'request hidden by two codings': hidden(
      'Transfer-Encoding: chunked',
      'Transfer-Encoding: identity',
      'Content-Length: N',
    ),
    'request hidden by two lengths': hidden('Content-Length: 5', 'Content-Length: N'),
  }),
  ...conformanceCasesForRfcRule('9112 6.1', expectedBadRequestOutcome, {
    'unknown coding': coding('gzip'),
    'chunked, then another coding': coding('chunked, gzip'),
    'another coding, then chunked': coding('gzip, chunked'),
    'chunked twice': coding('chunked, chunked'),
    'chunked in two fields': rawPostRequest('Transfer-Encoding: chunked', 'Transfer-Encoding: chunked'),
    'comma before chunked': coding(', chunked'),
    'comma behind chunked': coding('chunked,'),
    'chunked with a parameter': coding('chunked;a=b'),
    'tab behind chunked': coding('chunked\t'),
    'chunked in HTTP/1.0': `${chunkedHttp10Head}0\r\n\r\n`,
  }),
  {
    name: 'names with _ for -, which are dropped',
    rule: '3875 4.1.18',
    sent: rawPostRequest('Content-Length: 5', 'Content_Length: 3', 'Transfer_Encoding: chunked'),
    expected: expectedForwardedOutcome,
    heard: 'hello',
  },
  ...conformanceCasesForRfcRule('9110 15.5.14', expectedRejectionWithStatus(413), {
    'a length of a gigabyte': rawHttpHead(
      'POST /probe HTTP/1.1',
      testHostHeaderLine,
      'Content-Length: 999999999',
    ),
  }),
  ...conformanceCasesForRfcRule('9112 9.3.2', expectedForwardThenCloseOutcome, {
    'a byte behind a request': `${emptyPost}X ${rawGetRequest()}`,
  }),
];
