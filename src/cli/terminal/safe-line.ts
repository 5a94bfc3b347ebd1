export const ansiEscapeCharacter = String.fromCharCode(27);
const reset = `${ansiEscapeCharacter}[0m`;

/** A colour, any other control sequence (ECMA-48 5.4), or one control character other than a tab. */
const controls = new RegExp(
  `${ansiEscapeCharacter}\\[[0-9;:]*m|${ansiEscapeCharacter}\\[[0-?]*[ -/]*[@-~]|[^\\P{Cc}\\t]`,
  'gu',
);

/**
 * Sanitizes one line of another program's output. Its colours are kept if colours are enabled, and all other
 * control sequences are removed.
 */
export function sanitizeLine(text: string, colour: boolean): string {
  let coloured = false;
  const safe = text.replace(controls, (found) => {
    if (!colour || found.length === 1 || !found.endsWith('m')) return '';
    coloured = true;
    return found;
  });
  return coloured && !safe.endsWith(reset) ? `${safe}${reset}` : safe;
}
