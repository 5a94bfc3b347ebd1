import { isIP } from 'node:net';

/** Nobody can register a name below these. */
const privateSuffixes = ['.localhost', '.internal'];

/** @internal */
export const foreignHostMessage =
  'Lab mode is for this machine alone: use localhost or 127.0.0.1 as the host.';

/**
 * Whether a `Host` header has a name that a web site could own. A site can point its name at 127.0.0.1 (DNS
 * rebinding), and in lab mode no key would stop its page. A name without a dot is a container's.
 * @internal
 */
export function isForeignHost(authority: string | undefined): boolean {
  if (!authority) return false;

  const name = URL.parse(`http://${authority}`)?.hostname;
  if (name === undefined) return true;
  return name.includes('.') && isIP(name) === 0 && !privateSuffixes.some((suffix) => name.endsWith(suffix));
}
