/**
 * Normalises paths (RFC 3986, 6.2.2), so that the gateway routes by the same path that the service reads.
 * Encodings that have no legitimate use, and that servers interpret differently, are rejected.
 */

export interface BadPath {
  readonly kind: 'bad-path';
  /** The error message for the client. */
  readonly message: string;
}

const percent = 0x25;
const dot = 0x2e;
const slash = 0x2f;
const semicolon = 0x3b;
const questionMark = 0x3f;
const backslash = 0x5c;

/**
 * Returns the index at which the path of a request target ends. The result is negative (`~end`) if the path
 * may need `normalisePath`.
 */
export function findUrlPathEndIndex(target: string): number {
  let isPlain = target.charCodeAt(0) === slash;
  let last = 0;
  let index = 0;
  for (; index < target.length; index++) {
    const code = target.charCodeAt(index);
    if (code === questionMark) break;
    if (code === percent || code === backslash || code === semicolon || code <= 0x20) isPlain = false;
    else if (last === slash && (code === slash || code === dot)) isPlain = false;
    last = code;
  }
  return isPlain ? index : ~index;
}

/** Returns the normalised form of a path without a query, or the reason why it is rejected. */
export function normalisePath(path: string): string | BadPath {
  if (!path.startsWith('/')) return badPath('The path must begin with a slash.');
  if (path.includes('\\')) return badPath('The path has a backslash.');
  if (/[\0-\x20]|%00/.test(path)) return badPath('The path has a control character.');
  if (path.includes('//')) return badPath('The path has two slashes in a row.');
  if (/%(?![\da-f]{2})/i.test(path)) return badPath('The path has a "%" without two hexadecimal digits.');
  const kept: string[] = [];
  const segments = path.slice(1).split('/');
  for (const [index, segment] of segments.entries()) {
    const isLast = index === segments.length - 1;
    if (segment === '..' && kept.pop() === undefined) return badPath('The path leads above its root.');
    if (segment === '.' || segment === '..') {
      if (isLast) kept.push('');
    } else if (hidesDots(segment)) {
      return badPath('The path has a hidden "." or ".." segment.');
    } else {
      kept.push(segment.replace(escapedUnreserved, plainOf));
    }
  }
  return `/${kept.join('/')}`;
}

const badPath = (message: string): BadPath => ({ kind: 'bad-path', message });

/** Matches percent-encoded letters, digits and `-._~`, which mean the same encoded or not (RFC 3986, 2.3). */
const escapedUnreserved = /%(?:2[de]|3\d|4[1-9a-f]|5[\daf]|6[1-9a-f]|7[\dae])/gi;

const plainOf = (escaped: string): string => String.fromCharCode(Number.parseInt(escaped.slice(1), 16));

/**
 * Returns the path as the most lenient server would read it: escaped slashes and backslashes separate
 * segments, and a semicolon starts a parameter. The path must be normalised.
 */
export function normalisePathLeniently(path: string): string {
  return path
    .replace(/%2f|%5c/gi, '/')
    .replace(/(?:;|%3b)[^/]*/gi, '')
    .replace(/\/{2,}/g, '/');
}

/** Whether some server would read a dot segment: behind escapes, or before a parameter (`..;x`). */
function hidesDots(segment: string): boolean {
  const read = segment
    .replace(/%2e/gi, '.')
    .replace(/%2f|%5c/gi, '/')
    .replace(/%3b/gi, ';');
  return /(?:^|\/)\.\.?(?:[/;]|$)/.test(read);
}
