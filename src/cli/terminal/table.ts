import { limits } from '../limits.ts';
import type { Output } from './output.ts';

export interface Column {
  readonly title: string;
  readonly right?: boolean;
  /** The column is dropped if the terminal is too narrow, leftmost first. */
  readonly spare?: boolean;
}

export interface Cell {
  readonly text: string;
  /** SGR code: 31 is red. */
  readonly paint?: string | undefined;
}

/** Formats rows in aligned columns, two spaces apart. There are no borders, so that `awk` can read it. */
export function tableLines(
  output: Output,
  columns: readonly Column[],
  rows: readonly (readonly Cell[])[],
  indent = '',
): string[] {
  const widths = columns.map(({ title }, index) =>
    Math.max(title.length, ...rows.map((row) => row[index]?.text.length ?? 0)),
  );
  const spare = columns.findIndex((column) => column.spare);
  // The last column may wrap.
  const needed = [...widths.slice(0, -1), Math.min(widths.at(-1) ?? 0, limits.lastColumnMin)];
  const width = needed.reduce((sum, each) => sum + each + 2, indent.length - 2);
  if (output.terminal && spare >= 0 && width > output.columns) {
    const fewer = rows.map((row) => row.toSpliced(spare, 1));
    return tableLines(output, columns.toSpliced(spare, 1), fewer, indent);
  }
  const line = (cells: readonly Cell[]): string =>
    indent +
    columns
      .map(({ right }, index) => {
        const { text, paint } = cells[index] ?? { text: '' };
        const width = widths[index] ?? 0;
        const padded = right ? text.padStart(width) : text.padEnd(width);
        // The padding is not coloured, because an underline or a background would show it.
        return paint === undefined ? padded : padded.replace(text, () => output.paint(paint, text));
      })
      .join('  ')
      .trimEnd();
  return [line(columns.map(({ title }) => ({ text: title, paint: '2' }))), ...rows.map(line)];
}
