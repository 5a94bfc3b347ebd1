import { isAuthority } from '../../foundation/std/index.ts';
import { httpCharFlagsByByte, httpTokenCharFlag, spaceByte } from './characters.ts';
import { badRequestProblem, type HttpParseProblem } from './problem.ts';

const hash = 0x23;
const dot = 0x2e;

/**
 * Returns the length of the method in a request line whose target ends at `targetEnd`, or 0 if the line is
 * invalid. Its parts must be separated by single spaces, and it must not contain a fragment.
 */
export function httpMethodLengthOf(text: string, targetEnd: number): number {
  let at = 0;
  while (at < targetEnd && ((httpCharFlagsByByte[text.charCodeAt(at)] as number) & httpTokenCharFlag) !== 0)
    at++;
  const length = at;
  if (at + 1 >= targetEnd || text.charCodeAt(at) !== spaceByte) return 0;
  for (at++; at < targetEnd; at++) {
    const code = text.charCodeAt(at);
    if (code === spaceByte || code === hash) return 0;
  }
  const isVersion =
    text.startsWith(' HTTP/', targetEnd) &&
    isDigit(text.charCodeAt(targetEnd + 6)) &&
    text.charCodeAt(targetEnd + 7) === dot &&
    isDigit(text.charCodeAt(targetEnd + 8));
  return isVersion ? length : 0;
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

interface Target {
  readonly target: string;
  /** Set only for a target in absolute form. */
  readonly host: string | undefined;
}

/** Reads a target that does not begin with a slash (RFC 9112, 3.2.2 to 3.2.4). */
export function parseNonOriginFormTarget(method: string, target: string): Target | HttpParseProblem {
  if (method === 'CONNECT') {
    return isAuthority(target)
      ? { target, host: undefined }
      : badRequestProblem('CONNECT names no host and port.');
  }
  if (target === '*' && method === 'OPTIONS') return { target, host: undefined };
  const [, host, path] = absoluteForm.exec(target) ?? [];
  if (host === undefined || path === undefined || !isAuthority(host)) return badRequestProblem(badTarget);
  if (path === '' && method === 'OPTIONS') return { target: '*', host };
  return { target: path.startsWith('/') ? path : `/${path}`, host };
}

const absoluteForm = /^https?:\/\/([^/?]+)(.*)$/i;
const badTarget = 'The address is not valid: it begins with / or with http:// and a host.';
