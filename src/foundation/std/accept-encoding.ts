/** Returns the coding with the highest weight above 0 (RFC 9110, 12.5.3). Among equals the first wins. */
export function preferredEncoding<Coding extends string>(
  accepted: string | undefined,
  available: readonly Coding[],
): Coding | undefined {
  const weights = new Map<string, number>();
  for (const entry of (accepted ?? '').toLowerCase().replaceAll(/\s/g, '').split(',')) {
    const [name = '', weight = '1'] = entry.split(';q=');
    weights.set(name, Number(weight));
  }

  const weightOf = (coding: string): number => weights.get(coding) ?? weights.get('*') ?? 0;
  return available
    .filter((coding) => weightOf(coding) > 0)
    .sort((one, other) => weightOf(other) - weightOf(one))[0];
}
