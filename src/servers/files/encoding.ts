/** The ways a file may be there compressed, best first, each with the end of its name. */
export const encodings = { br: '.br', gzip: '.gz' } as const;
export type Encoding = keyof typeof encodings;

/** The best of `available` that a client takes (RFC 9110, 12.5.3); undefined: as it is. */
export function chooseEncoding(
  accepted: string | undefined,
  available: readonly Encoding[],
): Encoding | undefined {
  const named = new Map(
    (accepted ?? '').split(',').map((each) => {
      const [name = '', weight = ''] = each.split(';');
      return [name.trim().toLowerCase(), !/^\s*q=0(\.0*)?\s*$/i.test(weight)] as const;
    }),
  );
  return available.find((encoding) => named.get(encoding) ?? named.get('*') ?? false);
}
