/**
 * Maps usernames that people read as the same name to one key: case, white space, invisible characters and
 * compatibility forms (such as full-width letters) do not count. Keys are stored, so a change needs a
 * migration that clears them.
 */
export function canonicalUsername(username: string): string {
  const visible = username.replace(/\p{Default_Ignorable_Code_Point}/gu, '').normalize('NFKC');
  // The round trip through upper case folds ß and final sigma. Turkish İ leaves a combining dot behind.
  const folded = visible.toLowerCase().toUpperCase().toLowerCase().replaceAll('i\u0307', 'i');
  return folded.normalize('NFKC').replace(/\s+/g, ' ').trim();
}
