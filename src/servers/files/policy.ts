/** Further sources by directive: `{ 'script-src': ['https://js.stripe.com'] }`. */
export type CspSources = Readonly<Record<string, readonly string[] | undefined>>;

const none = "'none'";
const self = "'self'";

/** The default policy: a page loads only its own files, and no other page may put it into a frame. */
const defaults: CspSources = {
  'default-src': [none],
  'script-src': [self],
  'style-src': [self],
  'img-src': [self, 'data:'],
  'font-src': [self, 'data:'],
  'media-src': [self],
  'manifest-src': [self],
  'connect-src': [self],
  'base-uri': [none],
  'form-action': [self],
  'frame-ancestors': [none],
};

/**
 * Maps each directive to the one that a browser uses in its absence. Setting a directive must keep the
 * sources of its fallback.
 */
const fallbacks: Readonly<Record<string, string>> = {
  'script-src-elem': 'script-src',
  'style-src-elem': 'style-src',
  'worker-src': 'script-src',
};

/** Returns the Content-Security-Policy of a page. */
export function contentSecurityPolicy(added: CspSources = {}): string {
  const sourcesOf = (directive: string): readonly string[] => {
    const fallback = fallbacks[directive];
    const inherited = fallback === undefined ? (defaults[directive] ?? []) : sourcesOf(fallback);
    const all = [...new Set([...inherited, ...(added[directive] ?? [])])];
    return all.length > 1 ? all.filter((source) => source !== none) : all;
  };

  const given = Object.keys(added).filter((directive) => added[directive] !== undefined);
  const directives = [...new Set([...Object.keys(defaults), ...given])];
  return directives.map((directive) => [directive, ...sourcesOf(directive)].join(' ')).join('; ');
}
