/**
 * Translates the addresses in a service's response headers into addresses at the gateway, as nginx does with
 * `proxy_redirect` and `proxy_cookie_path`. The service sees neither the route's prefix nor the public host.
 */
export interface ProxyRedirectRewrite {
  /** The prefix that the route stripped from the path, such as `/shop`, or the empty string. */
  readonly prefix: string;
  /** The path and query that the service was sent. */
  readonly path: string;
  /** The client requested the prefix alone, without a slash after it. */
  readonly isBare: boolean;
  readonly rewriteLocation: boolean;
  readonly rewriteCookies: boolean;
}

const addressHeaders = /^(location|content-location|refresh|set-cookie)(:[ \t]*)([^\r]*)/gim;

/** `lines` are header lines with their line ends. `authority` is the instance's `host:port`. */
export function rewriteHeaderUrls(
  lines: string,
  translation: ProxyRedirectRewrite,
  authority: string,
): string {
  return lines.replace(addressHeaders, (line, name: string, colon: string, value: string) => {
    const kind = name.toLowerCase();
    if (kind === 'set-cookie') {
      return translation.rewriteCookies ? name + colon + publicCookie(value, translation, authority) : line;
    }
    if (!translation.rewriteLocation) return line;
    const parts = kind === 'refresh' ? refresh.exec(value) : /^()(.*?)([ \t]*)$/s.exec(value);
    if (parts === null) return line;
    const [, before = '', url = '', after = ''] = parts;
    return name + colon + before + publicUrl(url, translation, authority) + after;
  });
}

/** `5; url=/next`, where `url=` and quotes are optional (HTML standard, declarative refresh). */
const refresh = /^([\d.]+\s*[;,]\s*(?:url\s*=\s*)?['"]?)([^'"]+)(.*)$/is;

const origin = /^(?:https?:)?\/\/[^/?#]*/i;

function publicUrl(reference: string, translation: ProxyRedirectRewrite, authority: string): string {
  const { prefix, path, isBare } = translation;
  const own = URL.parse(reference, `http://${authority}${path}`);
  if (own === null || !isInstance(own, authority)) return reference;
  const resolved = own.pathname + own.search + own.hash;
  if (!reference.startsWith('/') && !origin.test(reference)) {
    // A relative URL is left unchanged if it leads to the same resource when resolved against the URL that
    // the client requested.
    const seen = URL.parse(reference, `http://${authority}${prefix}${isBare ? path.slice(1) : path}`);
    const isSame = seen?.pathname === prefix + own.pathname || /^([?#]|$)/.test(reference);
    return isSame ? reference : safe(prefix + resolved);
  }
  // The path is kept exactly as the service wrote it, unless its dot segments could escape the prefix.
  const written = reference.replace(origin, '');
  const isPlain = written.startsWith('/') && !/^[^?#]*[/\\](\.|%2e)/i.test(written);
  return safe(withPrefix(isPlain ? written : resolved, translation));
}

/** Makes a path that starts with two slashes safe, because a client would read `//a/b` as the host `a`. */
const safe = (path: string): string => (/^\/[/\\]/.test(path) ? `/.${path}` : path);

const thisMachine = /^(localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|\[::1?\])$/;

/** Matches the address that was sent as Host, or another name for the same loopback port. */
function isInstance({ protocol, hostname, port }: URL, authority: string): boolean {
  const instance = URL.parse(`${protocol}//${authority}`);
  if (!/^https?:$/.test(protocol) || instance?.port !== port) return false;
  return (
    hostname === instance.hostname || (thisMachine.test(hostname) && thisMachine.test(instance.hostname))
  );
}

/**
 * A path that already begins with the prefix comes from a service that honours `x-forwarded-prefix`, unless
 * the service's own paths begin with it too, as in `/users/users/7`.
 */
function withPrefix(target: string, { prefix, path }: ProxyRedirectRewrite): string {
  return isBelow(target, prefix) && !isBelow(path, prefix) ? target : prefix + target;
}

const isBelow = (target: string, prefix: string): boolean =>
  target.startsWith(prefix) && /^([/?#]|$)/.test(target.slice(prefix.length));

function publicCookie(cookie: string, translation: ProxyRedirectRewrite, authority: string): string {
  const { prefix, isBare } = translation;
  const host = authority.replace(/^\[|\]?:\d+$/g, '').toLowerCase();
  // Remove a Domain that names the instance, because the client would reject the cookie. Without Domain, it
  // belongs to the gateway's host.
  const hosted = cookie.replace(/;\s*domain\s*=\s*\.?\[?([^;\]\s]*)[^;]*/gi, (attribute, domain: string) =>
    domain.toLowerCase() === host ? '' : attribute,
  );
  // A browser rejects a __Host- cookie with any path but `/`.
  if (prefix === '' || /^__host-/i.test(cookie)) return hosted;
  // Set the path explicitly. A cookie's default path is the request's directory, which for `/shop` is outside
  // the prefix.
  if (isBare && !/;\s*path\s*=/i.test(hosted)) return `${hosted}; Path=${prefix}`;
  return hosted.replace(
    /(;\s*path\s*=\s*)(\/[^;\s]*)/gi,
    (_, before: string, path: string) => before + (path === '/' ? prefix : withPrefix(path, translation)),
  );
}
