import { HoldfastError } from '../../foundation/std/index.ts';

/** The routes of a service that a policy declares idempotent: `POST /orders/:id/cancel`. */
export class IdempotentRouteMatcher {
  readonly #patterns: readonly RegExp[];

  /** Throws `invalid_argument` for an invalid route. */
  constructor(routes: readonly string[]) {
    this.#patterns = routes.map(patternOf);
  }

  /** Whether a declared route matches the request. `path` is as sent, with or without a query. */
  has(method: string, path: string): boolean {
    if (this.#patterns.length === 0) return false;
    const [bare = ''] = path.split('?', 1);
    // A server that normalises the path would reach a route other than the declared one.
    if (dotSegment.test(bare)) return false;
    const line = `${method} ${bare}`;
    return this.#patterns.some((pattern) => pattern.test(line));
  }
}

const dotSegment = /(^|\/)(\.|%2e){1,2}(\/|$)/i;

function patternOf(route: string): RegExp {
  const match = /^([A-Z]+) (\/[^\s?#]*)$/.exec(route);
  const [, method, path] = match ?? [];
  if (method === undefined || path === undefined) {
    const text = `An idempotent route is a method and a path, such as "POST /orders/:id", not "${route}".`;
    throw new HoldfastError('invalid_argument', text);
  }
  const segments = path
    .split('/')
    .map((segment) => (segment.startsWith(':') ? '[^/]+' : RegExp.escape(segment)));
  if (path.endsWith('/*')) segments.splice(-1, 1, '.*');
  return new RegExp(`^${method} ${segments.join('/')}$`);
}
