import { type CSSProperties, type ReactNode, useEffect, useRef } from 'react';
import type { ReplayEntry } from '../../showcase/wire.ts';
import { isKeyRow, type ReplayRow } from './replay-rows.ts';
import { revealWithin } from './reveal.ts';
import { RowSentence } from './row-sentence.tsx';
import type { ReplayPlayer } from './use-replay.ts';

export function SequenceDiagram({ player }: { readonly player: ReplayPlayer }): ReactNode {
  const { action, replay, rows, position, showsRoutine } = player;
  const diagram = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (position !== undefined) revealWithin(diagram.current, '[aria-current="true"]');
  }, [position]);

  if (action === undefined || replay === undefined) {
    return <small>After a step, this lists the messages that the processes really exchanged.</small>;
  }

  const { lanes, gaps, outsideCount } = replay;
  const routineCount = replay.entries.filter(({ isRoutine }) => isRoutine).length;
  return (
    <>
      <small>
        “{action.label}”, in the order of sending. Choose a row to see its moment. Yellow marks what has
        changed since the row before.
        {outsideCount > 0 && ` Messages of processes that are not drawn are left out (${outsideCount}).`}
      </small>
      {gaps.length > 0 && <p className="gap">Messages may be missing. {gaps.join(' ')}</p>}
      <div className="sequence" ref={diagram} style={{ '--lanes': lanes.length } as CSSProperties}>
        <div className="lanes" aria-hidden="true">
          {lanes.map((lane) => (
            <span key={lane}>{lane}</span>
          ))}
        </div>
        <ol>
          {[...rows.entries()].map(([index, row]) => (
            <Row key={index} row={row} index={index} lanes={lanes} player={player} />
          ))}
        </ol>
      </div>
      {!rows.some(({ kind }) => kind === 'entry') && (
        <small>
          {routineCount > 0 ? 'There were only routine messages.' : 'This action caused no message.'}
        </small>
      )}
      {routineCount > 0 && (
        <label className="routine">
          <input
            type="checkbox"
            checked={showsRoutine}
            onChange={({ target }) => player.setShowsRoutine(target.checked)}
          />
          Show heartbeats, setup and unrelated calls ({routineCount})
        </label>
      )}
    </>
  );
}

interface RowProps {
  readonly row: ReplayRow;
  readonly index: number;
  readonly lanes: readonly string[];
  readonly player: ReplayPlayer;
}

function Row({ row, index, lanes, player }: RowProps): ReactNode {
  const entry = row.kind === 'entry' ? row.entry : undefined;
  const fold = row.kind === 'fold' ? row : undefined;
  const choose = (): void => {
    if (fold !== undefined) player.toggleFold(fold.id);
    player.show(index);
  };

  return (
    <li
      data-fate={entry?.fate}
      data-routine={entry?.isRoutine}
      data-key={isKeyRow(row)}
      data-in-fold={row.kind === 'entry' && row.isInFold}
    >
      <button
        type="button"
        aria-current={index === player.position}
        aria-expanded={fold?.isOpen}
        onClick={choose}
      >
        <span className="track" aria-hidden="true">
          {entry && <Arrow entry={entry} lanes={lanes} />}
          {fold && (
            <span className="fold">
              {fold.isOpen ? '▾ Fold' : '▸ Open'} {fold.entries.length} rows
            </span>
          )}
        </span>
        <span className="sentence">
          {entry && <time>{Math.round(entry.atMs)} ms</time>} <RowSentence row={row} />
        </span>
      </button>
    </li>
  );
}

function Arrow({
  entry,
  lanes,
}: {
  readonly entry: ReplayEntry;
  readonly lanes: readonly string[];
}): ReactNode {
  const from = lanes.indexOf(entry.from);
  const to = lanes.indexOf(entry.to ?? entry.from);
  if (from < 0) return null;

  const place = { '--first': Math.min(from, to), '--span': Math.abs(to - from) } as CSSProperties;
  const direction = ['left', 'none', 'right'][Math.sign(to - from) + 1];
  return (
    <span className="arrow" style={place} data-direction={direction}>
      <span>{entry.label}</span>
    </span>
  );
}
