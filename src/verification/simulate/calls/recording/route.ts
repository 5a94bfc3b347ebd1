import { unescape as unescapeUri } from 'node:querystring';
import { nameEndsWith } from '../../primitives/names.ts';
import { fieldNamesInJsonPath } from '../../primitives/values.ts';
import { limits } from '../../programs/limits.ts';
import type { ProtocolCall } from './exchange.ts';
import { looksRandom, type RecordedResponseValueIndex } from './links.ts';

export interface PathSegment {
  /** The segment as it was sent. */
  readonly text: string;
  readonly value: string;
  /** What the value would identify, such as `orders id`. */
  readonly name: string;
  /** Its field in a call's input. */
  readonly key: string;
  /** A word may turn out to be an id, if a new response has another in its place. */
  readonly kind: 'id' | 'word' | 'fixed';
}

export interface RecordedRoute {
  readonly segments: readonly PathSegment[];
  /** Such as `/orders/:id`. */
  readonly pattern: string;
}

type IdTest = (value: string, name: string, previous: PathSegment | undefined) => boolean;

/** What follows these names a route, as in `/api/admin`, even if a user is called `admin`. */
const mountPoint = /^(|api|v\d+)$/;

/** Splits the path of call number `index` into a route and the ids in it. */
export function routeOf(
  call: ProtocolCall,
  index: number,
  links: RecordedResponseValueIndex,
  redact: (text: string) => string,
): RecordedRoute {
  const isPlainId = (value: string, name: string): boolean =>
    /^\d+$/.test(value) ||
    (looksRandom(value) && /\d/.test(value)) ||
    links.linksOf(index, name, value).some(({ source, evidence }) => {
      if (evidence === 'text') return false;

      const isNamedAsId =
        source.path[0] === 'cookies' || nameEndsWith(fieldNamesInJsonPath(source).join(), 'issued');
      return source.place === undefined && (isNamedAsId || looksRandom(value));
    });
  const isIssuedId = (value: string, name: string): boolean =>
    isPlainId(value, name) ||
    (/\d/.test(value) && links.linksOf(index, name, value)[0]?.evidence === 'value');
  // An action or a collection follows an issued id, as in `/orders/57/cancel`.
  const precedesName = (segment: PathSegment | undefined): boolean =>
    segment === undefined || mountPoint.test(segment.text) || isIssuedId(segment.value, segment.name);
  const isId: IdTest = (value, name, previous) =>
    isIssuedId(value, name) || (!precedesName(previous) && links.wasSuppliedBefore(index, value));

  const segments = segmentsOf(call.request.path, isId, call.endsInName);
  const shown = segments.map((segment) => withoutSecret(segment, redact));
  return { segments, pattern: patternOf(shown) };
}

/** A webhook's path may hold a key, and the pattern becomes part of ids and file names. */
function withoutSecret(segment: PathSegment, redact: (text: string) => string): PathSegment {
  const { value } = segment;
  const isSecret = value.length >= limits.secretSegmentLengthMin && redact(value) !== value;
  return isSecret ? { ...segment, text: ':secret' } : segment;
}

const patternOf = (segments: readonly PathSegment[]): string =>
  segments.map(({ kind, key, text }) => (kind === 'id' ? `:${key}` : text)).join('/');

function segmentsOf(path: string, isId: IdTest, endsInName = false): PathSegment[] {
  const texts = path.split('/');
  const segments: PathSegment[] = [];
  let idCount = 0;

  for (const [position, text] of texts.entries()) {
    const previous = segments.at(-1);
    const segment = { text, value: unescapeUri(text), name: `${previous?.text ?? ''} id` };
    const isName = endsInName && position === texts.length - 1;

    if (!isName && isId(segment.value, segment.name, previous)) {
      idCount += 1;
      segments.push({ ...segment, kind: 'id', key: idCount === 1 ? 'id' : `id${idCount}` });
    } else {
      const followsCollection = !isName && position > 1 && previous?.kind !== 'id';
      segments.push({ ...segment, kind: followsCollection ? 'word' : 'fixed', key: `segment${position}` });
    }
  }
  return segments;
}
