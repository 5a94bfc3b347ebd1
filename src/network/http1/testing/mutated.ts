import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement } from '../../../foundation/std/testing/index.ts';

const lines = [
  'GET /probe HTTP/1.1',
  'POST /probe?c=d HTTP/1.1',
  'HEAD /probe HTTP/1.0',
  'PUT //e HTTP/1.1',
  'OPTIONS * HTTP/1.1',
];
const statusLines = ['HTTP/1.1 200 OK', 'HTTP/1.1 204 ', 'HTTP/1.0 404 Not Found', 'HTTP/1.1 100 Continue'];

const fields = [
  ...['Accept: */*', 'X-Empty:', 'x-own: \t1 ', 'Cookie: a=b; c="d"', 'X_Own: 2', 'Expect: 100-continue'],
  ...['Connection: close', 'Connection: keep-alive, X-Empty', 'Upgrade: h2c', 'TE: trailers'],
];

const doubtful = [
  ...['Content-Length: 3', 'Content-Length: 0', 'Transfer-Encoding: chunked', 'Transfer_Encoding: chunked'],
  ...['Content-Length: 03', 'Transfer-Encoding: gzip', 'X: a\r\n b', 'X : 1', 'Host: other'],
];

const bodies = [
  '',
  'abc',
  '3\r\nabc\r\n0\r\n\r\n',
  '1;a=b\r\nx\r\nA\r\n0123456789\r\n0\r\nX-Sum: 1\r\n\r\n',
  'GET /probe/inner HTTP/1.1\r\nHost: a\r\n\r\n',
];

/** Fragments on which HTTP parsers tend to disagree. */
const troublesome = [
  ...[
    '\r',
    '\n',
    '\r\n',
    '\r\n\r\n',
    ' ',
    '\t',
    ':',
    ';',
    ',',
    '\0',
    '\x0b',
    '\x7f',
    '\x85',
    '\xa0',
    '\xff',
  ],
  ...['0', '5', '+', '-', 'x', '_', '/', '#', '%', '"', 'chunked', 'HTTP/1.1', 'Content-Length: 1\r\n'],
];

/**
 * Generates up to three consecutive messages, most of them valid and some with a few bytes changed. `below`
 * is the prefix of the request paths, each of which is unique.
 */
export function fuzzedHttpMessages(
  prng: Prng,
  kind: 'requests' | 'answers',
  below: readonly string[] = [],
): string {
  let text = '';
  const count = 1 + prng.below(3);
  for (let at = 0; at < count; at++) text += message(prng, kind, below[at] ?? '');
  return mutateText(prng, text);
}

/** Returns the text with up to two random changes. */
export function mutateText(prng: Prng, text: string): string {
  let changed = text;
  for (let left = prng.below(3); left > 0; left--) {
    const at = prng.below(changed.length + 1);
    changed =
      changed.slice(0, at) + pickRandomElement(prng, troublesome) + changed.slice(at + prng.below(3));
  }
  return changed;
}

function message(prng: Prng, kind: 'requests' | 'answers', below: string): string {
  const head =
    kind === 'requests'
      ? [pickRandomElement(prng, lines).replace('/', `${below}/`), 'Host: shop']
      : [pickRandomElement(prng, statusLines)];
  for (let left = prng.below(4); left > 0; left--)
    head.push(pickRandomElement(prng, prng.chance(0.1) ? doubtful : fields));
  const body = pickRandomElement(prng, bodies);
  // The framing is usually correct, or hardly any message would be parsed to its end.
  if (body !== '' && prng.chance(0.9)) {
    head.push(
      /^\w+(?:;.*)?\r\n/.test(body) ? 'Transfer-Encoding: chunked' : `Content-Length: ${body.length}`,
    );
  }
  return `${head.join('\r\n')}\r\n\r\n${body}`;
}
