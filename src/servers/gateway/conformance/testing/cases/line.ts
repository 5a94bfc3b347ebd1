import {
  conformanceCasesForRfcRule,
  expectedBadRequestOutcome,
  expectedForwardedOutcome,
  expectedForwardThenCloseOutcome,
  expectedRejectionWithStatus,
  type HttpConformanceCase,
  rawGetRequest,
  rawHttpHead,
  testHostHeaderLine,
} from '../case.ts';

const line = (text: string): string => rawHttpHead(text, testHostHeaderLine);

/** The server must wait for the rest of a request, wherever it is split. */
const cuts = [
  'G',
  'ET ',
  '/probe',
  ' ',
  'HTTP',
  '/1.1',
  '\r',
  '\n',
  'Ho',
  'st:',
  ' ',
  'probe',
  '\r',
  '\n',
  '\r',
];

export const requestLineCases: readonly HttpConformanceCase[] = [
  ...conformanceCasesForRfcRule('9112 2.1', expectedForwardedOutcome, {
    'as plain as it gets': rawGetRequest(),
    'in sixteen parts': [...cuts, '\n'],
    'behind an empty line': `\r\n${rawGetRequest()}`,
    'behind two empty lines': `\r\n\r\n${rawGetRequest()}`,
  }),
  ...conformanceCasesForRfcRule('9112 2.2', expectedBadRequestOutcome, {
    'line ended by LF': `GET /probe HTTP/1.1\n${testHostHeaderLine}\r\n\r\n`,
    'line ended by CR': `GET /probe HTTP/1.1\r${testHostHeaderLine}\r\n\r\n`,
    'white space before the first field': `GET /probe HTTP/1.1\r\n \r\n${testHostHeaderLine}\r\n\r\n`,
    'white space instead of a line': ' \r\n\r\n',
    'behind an empty line of LF': `\n${rawGetRequest()}`,
    'text before the method': `Some text${rawGetRequest()}`,
  }),
  ...conformanceCasesForRfcRule('9112 3', expectedBadRequestOutcome, {
    'two spaces behind the method': line('GET  /probe HTTP/1.1'),
    'two spaces behind the target': line('GET /probe  HTTP/1.1'),
    'space behind the version': line('GET /probe HTTP/1.1 '),
    'tab behind the method': line('GET\t/probe HTTP/1.1'),
    'space in the target': line('GET /pro be HTTP/1.1'),
    'no target': line('GET HTTP/1.1'),
    'method that is no token': line('GE(T /probe HTTP/1.1'),
    binary: '\x16\x03\x01\x00\xa5\x80\xff\x00\r\n\r\n',
    JSON: '{"a":1}\r\n\r\n',
  }),
  ...conformanceCasesForRfcRule('9112 3.2', expectedBadRequestOutcome, {
    fragment: line('GET /probe#part HTTP/1.1'),
    'no slash before the path': line('GET probe HTTP/1.1'),
    'asterisk with GET': line('GET * HTTP/1.1'),
    'NUL in the target': line('GET /probe\0 HTTP/1.1'),
    'DEL in the target': line('GET /probe\x7f HTTP/1.1'),
    'UTF-8 in the target': line('GET /probe?\xc3\xa9 HTTP/1.1'),
    'overlong UTF-8 in the target': line('GET /probe/\xc0\xaf HTTP/1.1'),
    'another scheme': line('GET ftp://probe/probe HTTP/1.1'),
    'a user in the target': line('GET http://me@probe/probe HTTP/1.1'),
  }),
  ...conformanceCasesForRfcRule(
    '3986 6.2.2',
    { ...expectedBadRequestOutcome, next: undefined },
    {
      'backslash in the path': line('GET /probe\\a HTTP/1.1'),
      'NUL in the path, percent-encoded': line('GET /probe/%00 HTTP/1.1'),
      'path that hides where it leads': line('GET /probe/%2e%2e/%2e%2e/a HTTP/1.1'),
    },
  ),
  ...conformanceCasesForRfcRule(
    '9112 3.2.4',
    { status: [200, 204], reaches: false, next: 'answered' },
    {
      'asterisk with OPTIONS': line('OPTIONS * HTTP/1.1'),
    },
  ),
  ...conformanceCasesForRfcRule('9112 3.2', expectedForwardedOutcome, {
    'absolute form': line('GET http://probe/probe HTTP/1.1'),
    'line end in the path, percent-encoded': line('GET /probe/%0d%0aX-Test:%20a HTTP/1.1'),
    'absolute form with another host than Host': line('GET http://other.example/probe HTTP/1.1'),
  }),
  ...conformanceCasesForRfcRule('9112 2.3', expectedBadRequestOutcome, {
    'no version': 'GET /probe\r\n\r\n',
    'no version behind a space': 'GET /probe \r\n\r\n',
    'version without its minor': line('GET /probe HTTP/1'),
    'version with leading zeros': line('GET /probe HTTP/01.01'),
    'version with a space': line('GET /probe HTTP/ 1.1'),
    'version in small letters': line('GET /probe http/1.1'),
    'version with two digits': line('GET /probe HTTP/1.10'),
  }),
  ...conformanceCasesForRfcRule('9110 15.6.6', expectedRejectionWithStatus(505), {
    'HTTP/9.9': line('GET /probe HTTP/9.9'),
    'HTTP/2.0 without its preface': line('GET /probe HTTP/2.0'),
  }),
  ...conformanceCasesForRfcRule('9113 3.4', expectedRejectionWithStatus(400, 505), {
    'HTTP/2 with its preface': 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  }),
  ...conformanceCasesForRfcRule('9110 2.5', expectedForwardedOutcome, {
    'HTTP/1.2, read as 1.1': line('GET /probe HTTP/1.2'),
  }),
  ...conformanceCasesForRfcRule('9112 9.3', expectedForwardThenCloseOutcome, {
    'HTTP/1.0': line('GET /probe HTTP/1.0'),
    'HTTP/1.0 without Host': rawHttpHead('GET /probe HTTP/1.0'),
    'Connection: close': rawGetRequest('Connection: close'),
    'Connection: close, then keep-alive': rawGetRequest('Connection: close', 'Connection: keep-alive'),
  }),
  ...conformanceCasesForRfcRule('9112 9.3', expectedForwardedOutcome, {
    'HTTP/1.0, kept alive': rawHttpHead(
      'GET /probe HTTP/1.0',
      testHostHeaderLine,
      'Connection: keep-alive',
    ),
  }),
];
