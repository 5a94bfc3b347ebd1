import {
  type ConformanceCase,
  casesWithRule,
  get,
  isForwarded,
  isForwardedThenClosed,
  probeHostLine,
  rawHttpHead,
  rawPostRequest,
  refusedWith,
} from '../case.ts';

const upgrade = ['Connection: Upgrade', 'Upgrade: websocket'];
const webSocket = ['Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==', 'Sec-WebSocket-Version: 13'];

export const semanticsCases: readonly ConformanceCase[] = [
  ...casesWithRule(
    '9110 9.3.6',
    { ...refusedWith(400, 405, 501), next: undefined },
    {
      CONNECT: rawHttpHead('CONNECT other.example:443 HTTP/1.1', 'Host: other.example:443'),
    },
  ),
  ...casesWithRule(
    '9110 9.3.8',
    { ...refusedWith(405, 501), next: undefined },
    {
      TRACE: rawHttpHead('TRACE /probe HTTP/1.1', probeHostLine),
      'TRACE with a secret': rawHttpHead(
        'TRACE /probe HTTP/1.1',
        probeHostLine,
        'Authorization: Bearer secret',
      ),
      'TRACE with a body': `${rawHttpHead('TRACE /probe HTTP/1.1', probeHostLine, 'Content-Length: 5')}hello`,
    },
  ),
  ...casesWithRule(
    '9110 9.1',
    { ...refusedWith(400, 405, 501), next: undefined },
    {
      'method in small letters': rawHttpHead('get /probe HTTP/1.1', probeHostLine),
      'method that nobody knows': rawHttpHead('FOOBAR /probe HTTP/1.1', probeHostLine),
    },
  ),
  ...casesWithRule('9110 9.3.2', isForwarded, { HEAD: rawHttpHead('HEAD /probe HTTP/1.1', probeHostLine) }),
  ...casesWithRule('9110 9.3.7', isForwarded, {
    OPTIONS: rawHttpHead('OPTIONS /probe HTTP/1.1', probeHostLine),
  }),
  ...casesWithRule('9110 10.1.1', isForwarded, {
    'Expect: 100-continue with its body at once': rawPostRequest(
      'Content-Length: 5',
      'Expect: 100-continue',
    ),
    'Expect: 100-continue without a body': get('Expect: 100-continue'),
  }),
  ...casesWithRule('9110 10.1.1', isForwardedThenClosed, {
    'Expect: 100-continue in HTTP/1.0': rawPostRequest('Content-Length: 5', 'Expect: 100-continue').replace(
      'HTTP/1.1',
      'HTTP/1.0',
    ),
  }),
  ...casesWithRule('9110 7.8', isForwarded, {
    'Upgrade that Connection does not name': get('Upgrade: websocket', ...webSocket),
    'Upgrade to what nobody knows': get('Connection: Upgrade', 'Upgrade: made-up/1.0'),
    'WebSocket of a version that nobody knows': get(
      ...upgrade,
      webSocket[0] ?? '',
      'Sec-WebSocket-Version: 99',
    ),
    'WebSocket by POST': rawHttpHead('POST /probe HTTP/1.1', probeHostLine, ...upgrade, ...webSocket),
  }),
  ...casesWithRule('9110 7.8', isForwardedThenClosed, {
    'WebSocket in HTTP/1.0': rawHttpHead('GET /probe HTTP/1.0', probeHostLine, ...upgrade, ...webSocket),
  }),
  ...casesWithRule('9110 14.2', isForwarded, {
    'Range with POST': rawPostRequest('Content-Length: 5', 'Range: bytes=0-10'),
  }),
  ...casesWithRule('9110 8.3', isForwarded, {
    'two types': rawPostRequest('Content-Length: 5', 'Content-Type: text/plain', 'Content-Type: text/html'),
    'a type that nobody knows': rawPostRequest('Content-Length: 5', 'Content-Type: application/x-nonsense'),
  }),
];
