/** The encodings of precompressed files, best first, each with its file suffix. */
export const precompressedExtensions = { br: '.br', gzip: '.gz' } as const;
export type PrecompressedEncoding = keyof typeof precompressedExtensions;

/** Returns the best of `available` that the client accepts (RFC 9110, 12.5.3), or undefined for none. */
export function chooseEncoding(
  accepted: string | undefined,
  available: readonly PrecompressedEncoding[],
): PrecompressedEncoding | undefined {
  const named = new Map(
    (accepted ?? '').split(',').map((each) => {
      const [name = '', weight = ''] = each.split(';');
      return [name.trim().toLowerCase(), !/^\s*q=0(\.0*)?\s*$/i.test(weight)] as const;
    }),
  );
  return available.find((encoding) => named.get(encoding) ?? named.get('*') ?? false);
}
