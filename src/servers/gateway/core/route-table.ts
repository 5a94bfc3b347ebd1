import { type BadPath, findUrlPathEndIndex, normalisePath, normalisePathLeniently } from './path.ts';

/**
 * Finds the route of a request. Routes are stored in a trie of path segments, so a lookup's cost depends on
 * the path and not on the number of routes. The most specific route wins: an exact path over a prefix, a
 * longer prefix over a shorter one, a literal segment over a `:name`. Routes that exclude the method are
 * skipped.
 */
export interface RoutePattern {
  readonly prefix?: string | undefined;
  readonly keepPrefix?: boolean | undefined;
  readonly path?: string | undefined;
  readonly methods?: readonly string[] | undefined;
  /**
   * A key that is equal for routes that admit the same requests to the same service. A route without one is
   * equivalent to no other.
   */
  readonly admission?: string | undefined;
}

export type RouteMatch<Route> = FoundRoute<Route> | RouteNotFound | MethodNotAllowed | BadPath;

export interface FoundRoute<Route> {
  readonly kind: 'route';
  readonly route: Route;
  /** Path and query for the service. */
  readonly path: string;
  /** The prefix that was stripped from the path, such as `/shop`, or the empty string. */
  readonly prefix: string;
  /** The raw value of each `:name` parameter, or undefined if the route has none. */
  readonly params: Readonly<Record<string, string>> | undefined;
  /** The request was for the stripped prefix alone, without a trailing slash. */
  readonly isBare: boolean;
}

export interface RouteNotFound {
  readonly kind: 'no-route';
}

export interface MethodNotAllowed {
  readonly kind: 'no-method';
  /** The methods for the Allow header. */
  readonly allowed: readonly string[];
}

interface Entry<Route> {
  readonly route: Route;
  /** The length of the stripped prefix. */
  readonly cut: number;
  readonly names: readonly string[];
  readonly methods: readonly string[] | undefined;
}

class Segment<Route> {
  readonly written = new Map<string, Segment<Route>>();
  named: Segment<Route> | undefined;
  /** The routes that match this path and everything below it. */
  readonly prefixes: Entry<Route>[] = [];
  /** The routes that match exactly this path. */
  readonly ends: Entry<Route>[] = [];
}

const noRoute: RouteNotFound = { kind: 'no-route' };

export class RouteTable<Route extends RoutePattern> {
  readonly #root = new Segment<Route>();
  readonly #methods = new Set<string>();
  #hasTemplates = false;
  /** The parameter values of the last matched template, in order. */
  readonly #values: string[] = [];

  /** The routes must be validated. If two match the same requests, the first wins. */
  constructor(routes: readonly Route[]) {
    for (const route of routes) this.#add(route);
  }

  /** `target` is a request target in origin form: `/echo-b/call-echo?msg=hi`. */
  find(method: string, target: string): RouteMatch<Route> {
    const end = findUrlPathEndIndex(target);
    if (end >= 0) return this.#find(method, target, end) ?? this.#missing(target, end);
    const path = normalisePath(target.slice(0, ~end));
    if (typeof path !== 'string') return path;
    const plain = path + target.slice(~end);
    const found = this.#find(method, plain, path.length);
    if (found === undefined) return this.#missing(plain, path.length);
    // Also route the path as a lenient server would decode it, so that an encoded path cannot bypass another
    // route's rules.
    const read = normalisePathLeniently(path);
    const other = read === path ? undefined : this.#find(method, read, read.length);
    if (other === undefined || other.route === found.route) return found;
    const { admission } = found.route;
    if (admission !== undefined && admission === other.route.admission) return found;
    return {
      kind: 'bad-path',
      message: 'The path has an escape or a parameter that could lead elsewhere.',
    };
  }

  #find(method: string, target: string, end: number): FoundRoute<Route> | undefined {
    const exact = this.#hasTemplates ? this.#endOf(this.#root, method, target, 0, end, 0) : undefined;
    const entry = exact ?? this.#prefixOf(method, target, end);
    if (entry === undefined) return undefined;
    const { route, cut, names } = entry;
    const params = names.length === 0 ? undefined : this.#params(names);
    return {
      kind: 'route',
      route,
      path: cut === 0 ? target : rest(target, cut),
      prefix: target.slice(0, cut),
      params,
      isBare: cut > 0 && cut === end,
    };
  }

  #prefixOf(method: string, target: string, end: number): Entry<Route> | undefined {
    let segment = this.#root;
    let best = takes(segment.prefixes, method);
    for (let at = 0; at < end && segment.written.size > 0;) {
      const next = endOfSegment(target, at + 1, end);
      const below = segment.written.get(target.slice(at + 1, next));
      if (below === undefined) break;
      segment = below;
      best = takes(segment.prefixes, method) ?? best;
      at = next;
    }
    return best;
  }

  /** Tries literal segments before parameters. Each node of the trie is visited at most once. */
  #endOf(
    segment: Segment<Route>,
    method: string,
    target: string,
    at: number,
    end: number,
    depth: number,
  ): Entry<Route> | undefined {
    if (at === end) return takes(segment.ends, method);
    const next = endOfSegment(target, at + 1, end);
    const text = target.slice(at + 1, next);
    const written = segment.written.get(text);
    const found = written && this.#endOf(written, method, target, next, end, depth);
    if (found !== undefined || segment.named === undefined || text === '') return found;
    this.#values[depth] = text;
    return this.#endOf(segment.named, method, target, next, end, depth + 1);
  }

  #params(names: readonly string[]): Record<string, string> {
    const params: Record<string, string> = {};
    for (let index = 0; index < names.length; index++) {
      params[names[index] as string] = this.#values[index] as string;
    }
    return params;
  }

  #missing(target: string, end: number): RouteNotFound | MethodNotAllowed {
    const allowed = [...this.#methods].filter((method) => this.#find(method, target, end) !== undefined);
    return allowed.length === 0 ? noRoute : { kind: 'no-method', allowed };
  }

  #add(route: Route): void {
    const { prefix = '', path = '', keepPrefix = false } = route;
    const methods = route.methods?.includes('GET') ? [...route.methods, 'HEAD'] : route.methods;
    for (const method of methods ?? []) this.#methods.add(method);
    const bare = prefix === '/' ? '' : prefix;
    const names: string[] = [];
    let segment = this.#root;
    for (const text of `${bare}${path}`.split('/').slice(1)) {
      if (path !== '' && text.startsWith(':')) {
        names.push(text.slice(1));
        segment.named ??= new Segment();
        segment = segment.named;
      } else {
        const below = segment.written.get(text) ?? new Segment<Route>();
        segment.written.set(text, below);
        segment = below;
      }
    }
    const entry = { route, cut: keepPrefix ? 0 : bare.length, names, methods };
    if (path === '') segment.prefixes.push(entry);
    else segment.ends.push(entry);
    this.#hasTemplates ||= path !== '';
  }
}

function takes<Route>(entries: readonly Entry<Route>[], method: string): Entry<Route> | undefined {
  for (const entry of entries) {
    if (entry.methods === undefined || entry.methods.includes(method)) return entry;
  }
  return undefined;
}

function endOfSegment(target: string, from: number, end: number): number {
  const next = target.indexOf('/', from);
  return next < 0 || next > end ? end : next;
}

function rest(target: string, cut: number): string {
  if (cut === target.length) return '/';
  const path = target.slice(cut);
  return path.startsWith('/') ? path : `/${path}`;
}
