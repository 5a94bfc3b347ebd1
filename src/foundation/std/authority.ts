/** Formats `host:port` as in a URL or Host header: an IPv6 address is in brackets, without its zone. */
export function authorityOf({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host.replace(/%.*/, '')}]:${port}` : `${host}:${port}`;
}

/**
 * `uri-host [":" port]` (RFC 3986, 3.2), never empty (RFC 9110, 4.2.1): no user, path or white space. The
 * grammar allows a comma, but it is rejected because other parsers join two Host headers with one.
 * @internal
 */
export function isAuthority(value: string): boolean {
  return /^(?:[\w.~!$&'()*+;=%-]+|\[[\da-fA-F:.]+\])(?::\d{0,5})?$/.test(value);
}
