import type { ReactNode } from 'react';

type Value = string | number | readonly string[];

interface FactProps {
  readonly label: string;
  readonly value: Value;
  /** The value at the replay's previous row. In the present it is the value itself. */
  readonly before: Value | undefined;
  /** The positions of the cells to point out. */
  readonly marks: readonly number[];
}

export function Fact({ label, value, before, marks }: FactProps): ReactNode {
  const isChanged = String(value) !== String(before);
  const isList = typeof value === 'object';
  const showsFormer = isChanged && !isList && before !== undefined && typeof before !== 'object';

  return (
    <div data-changed={isChanged}>
      <dt>{label}</dt>
      <dd key={String(value)} className="changed" data-unknown={value === 'unknown'}>
        {showsFormer && <span className="former">{before} → </span>}
        {isList ? (
          <Cells cells={value} before={typeof before === 'object' ? before : value} marks={marks} />
        ) : (
          value
        )}
      </dd>
    </div>
  );
}

interface CellsProps {
  readonly cells: readonly string[];
  readonly before: readonly string[];
  readonly marks: readonly number[];
}

/** A counter is known by its position, and a name by itself, wherever it has moved. */
function Cells({ cells, before, marks }: CellsProps): ReactNode {
  const areCounters = before.every((cell) => Number.isFinite(Number(cell)));
  const isNew = (cell: string, position: number): boolean =>
    areCounters ? cell !== before[position] : !before.includes(cell);
  const removed = areCounters ? [] : before.filter((cell) => !cells.includes(cell));
  if (cells.length + removed.length === 0) return 'none';

  return (
    <ul className="cells">
      {[...cells.entries()].map(([position, cell]) => (
        <li key={position} data-new={isNew(cell, position)}>
          {marks.includes(position) ? <mark>{cell}</mark> : cell}
        </li>
      ))}
      {removed.map((cell) => (
        <li key={`removed ${cell}`}>
          <del>{cell}</del>
        </li>
      ))}
    </ul>
  );
}
