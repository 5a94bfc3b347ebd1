import {
  conformanceCasesForRfcRule,
  expectedForwardedOutcome,
  expectedForwardThenCloseOutcome,
  expectedRejectionWithStatus,
  type HttpConformanceCase,
  rawGetRequest,
  rawHttpHead,
  rawPostRequest,
  testHostHeaderLine,
} from '../case.ts';

const upgrade = ['Connection: Upgrade', 'Upgrade: websocket'];
const webSocket = ['Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', 'Sec-WebSocket-Version: 13'];
const traceHeadWithLength = rawHttpHead('TRACE /probe HTTP/1.1', testHostHeaderLine, 'Content-Length: 5');

export const httpSemanticsCases: readonly HttpConformanceCase[] = [
  ...conformanceCasesForRfcRule(
    '9110 9.3.6',
    { ...expectedRejectionWithStatus(400, 405, 501), next: undefined },
    {
      CONNECT: rawHttpHead('CONNECT other.example:443 HTTP/1.1', 'Host: other.example:443'),
    },
  ),
  ...conformanceCasesForRfcRule(
    '9110 9.3.8',
    { ...expectedRejectionWithStatus(405, 501), next: undefined },
    {
      TRACE: rawHttpHead('TRACE /probe HTTP/1.1', testHostHeaderLine),
      'TRACE with a secret': rawHttpHead(
        'TRACE /probe HTTP/1.1',
        testHostHeaderLine,
        'Authorization: Bearer secret',
      ),
      'TRACE with a body': `${traceHeadWithLength}hello`,
    },
  ),
  ...conformanceCasesForRfcRule(
    '9110 9.1',
    { ...expectedRejectionWithStatus(400, 405, 501), next: undefined },
    {
      'method in small letters': rawHttpHead('get /probe HTTP/1.1', testHostHeaderLine),
      'method that nobody knows': rawHttpHead('FOOBAR /probe HTTP/1.1', testHostHeaderLine),
    },
  ),
  ...conformanceCasesForRfcRule('9110 9.3.2', expectedForwardedOutcome, {
    HEAD: rawHttpHead('HEAD /probe HTTP/1.1', testHostHeaderLine),
  }),
  ...conformanceCasesForRfcRule('9110 9.3.7', expectedForwardedOutcome, {
    OPTIONS: rawHttpHead('OPTIONS /probe HTTP/1.1', testHostHeaderLine),
  }),
  ...conformanceCasesForRfcRule('9110 10.1.1', expectedForwardedOutcome, {
    'Expect: 100-continue with its body at once': rawPostRequest(
      'Content-Length: 5',
      'Expect: 100-continue',
    ),
    'Expect: 100-continue without a body': rawGetRequest('Expect: 100-continue'),
  }),
  ...conformanceCasesForRfcRule('9110 10.1.1', expectedForwardThenCloseOutcome, {
    'Expect: 100-continue in HTTP/1.0': rawPostRequest('Content-Length: 5', 'Expect: 100-continue').replace(
      'HTTP/1.1',
      'HTTP/1.0',
    ),
  }),
  ...conformanceCasesForRfcRule('9110 7.8', expectedForwardedOutcome, {
    'Upgrade that Connection does not name': rawGetRequest('Upgrade: websocket', ...webSocket),
    'Upgrade to what nobody knows': rawGetRequest('Connection: Upgrade', 'Upgrade: made-up/1.0'),
    'WebSocket of a version that nobody knows': rawGetRequest(
      ...upgrade,
      webSocket[0] ?? '',
      'Sec-WebSocket-Version: 99',
    ),
    'WebSocket by POST': rawHttpHead('POST /probe HTTP/1.1', testHostHeaderLine, ...upgrade, ...webSocket),
  }),
  ...conformanceCasesForRfcRule('9110 7.8', expectedForwardThenCloseOutcome, {
    'WebSocket in HTTP/1.0': rawHttpHead(
      'GET /probe HTTP/1.0',
      testHostHeaderLine,
      ...upgrade,
      ...webSocket,
    ),
  }),
  ...conformanceCasesForRfcRule('9110 14.2', expectedForwardedOutcome, {
    'Range with POST': rawPostRequest('Content-Length: 5', 'Range: bytes=0-10'),
  }),
  ...conformanceCasesForRfcRule('9110 8.3', expectedForwardedOutcome, {
    'two types': rawPostRequest('Content-Length: 5', 'Content-Type: text/plain', 'Content-Type: text/html'),
    'a type that nobody knows': rawPostRequest('Content-Length: 5', 'Content-Type: application/x-nonsense'),
  }),
];
