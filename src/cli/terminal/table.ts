import { limits } from '../limits.ts';
import type { TerminalOutput, TextStyle } from './output.ts';

export interface TableColumn<Row> {
  readonly title: string;
  readonly value: (row: Row) => string | number;
  /** Returns the style of a cell. */
  readonly paint?: (row: Row) => TextStyle | undefined;
  readonly right?: boolean;
  readonly hidden?: boolean;
  /** The column is dropped if the terminal is too narrow, leftmost first. */
  readonly spare?: boolean;
}

/** Formats rows in aligned columns, two spaces apart. There are no borders, so that `awk` can read it. */
export function formatTableLines<Row>(
  output: TerminalOutput,
  allColumns: readonly TableColumn<Row>[],
  rows: readonly Row[],
  indent = '',
): string[] {
  const columns = allColumns.filter(({ hidden }) => !hidden);
  const widths = columns.map(({ title, value }) =>
    Math.max(title.length, ...rows.map((row) => String(value(row)).length)),
  );
  const spare = columns.findIndex((column) => column.spare);
  // The last column may wrap.
  const needed = [...widths.slice(0, -1), Math.min(widths.at(-1) ?? 0, limits.lastColumnMin)];
  const width = needed.reduce((sum, each) => sum + each + 2, indent.length - 2);
  if (output.terminal && spare >= 0 && width > output.columns)
    return formatTableLines(output, columns.toSpliced(spare, 1), rows, indent);
  const cell = (index: number, text: string, paint: TextStyle | undefined): string => {
    const width = widths[index] ?? 0;
    const padded = columns[index]?.right ? text.padStart(width) : text.padEnd(width);
    // The padding is not coloured, because an underline or a background would show it.
    return paint === undefined ? padded : padded.replace(text, () => output.paint(paint, text));
  };
  return [
    columns.map(({ title }, index) => cell(index, title, 'dim')),
    ...rows.map((row) =>
      columns.map(({ value, paint }, index) => cell(index, `${value(row)}`, paint?.(row))),
    ),
  ].map((cells) => indent + cells.join('  ').trimEnd());
}

/** Formats rows that are lists of texts. `titles` are separated by commas. */
export function formatPlainTable(
  output: TerminalOutput,
  titles: string,
  rows: readonly string[][],
): string[] {
  const columns = titles
    .split(',')
    .map((title, at) => ({ title, value: (row: string[]) => row[at] ?? '' }));
  return formatTableLines(output, columns, rows);
}
