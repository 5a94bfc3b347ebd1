/** `host:port` as URLs and the Host header have it: an IPv6 address in brackets, without its zone. */
export function authorityOf({ host, port }: { readonly host: string; readonly port: number }): string {
  return host.includes(':') ? `[${host.replace(/%.*/, '')}]:${port}` : `${host}:${port}`;
}

/** @internal */
export function isAuthority(value: string): boolean {
  return /^(?:[\w.~!$&'()*+;=%-]+|\[[\da-fA-F:.]+\])(?::\d{0,5})?$/.test(value);
}
