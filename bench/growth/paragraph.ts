const columns = 106;

/** Wraps text into lines of similar length. With a bullet, it formats a list item. */
export function wrapParagraph(text: string, bullet = ''): string[] {
  const lines: string[] = [];
  const words = text.trim().split(/\s+/);
  let line = bullet === '' ? (words.shift() ?? '') : bullet;
  for (const word of words) {
    if (line.length + 1 + word.length > columns) {
      lines.push(line);
      line = bullet === '' ? word : `${' '.repeat(bullet.length)} ${word}`;
    } else {
      line += ` ${word}`;
    }
  }
  return [...lines, line];
}
