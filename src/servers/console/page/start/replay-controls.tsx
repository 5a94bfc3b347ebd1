import type { ReactNode } from 'react';
import { isKeyRow } from './replay-rows.ts';
import { RowSentence } from './row-sentence.tsx';
import { type ReplayPlayer, speeds } from './use-replay.ts';

interface PlayerProps {
  readonly player: ReplayPlayer;
}

/** They stand above the picture, so that they stay in place when a box grows. */
export function ReplayControls({ player }: PlayerProps): ReactNode {
  const { rows, position, isPlaying } = player;
  const keyPosition = rows.findIndex(isKeyRow);
  // The present is the slider's last stop.
  const stop = position ?? rows.length;
  const showStop = (next: number): void => player.show(next >= 0 && next < rows.length ? next : undefined);

  return (
    <fieldset className="player" aria-label="Replay" disabled={rows.length === 0}>
      <button type="button" aria-label="Previous row" onClick={() => showStop(Math.max(0, stop - 1))}>
        ‹
      </button>
      <button type="button" className="play" onClick={() => player.setPlaying(!isPlaying)}>
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button
        type="button"
        aria-label="Next row"
        onClick={() => showStop(position === undefined ? 0 : stop + 1)}
      >
        ›
      </button>
      <input
        type="range"
        aria-label="Row"
        aria-valuetext={position === undefined ? 'The present' : `${position + 1} of ${rows.length}`}
        max={rows.length}
        value={stop}
        onChange={({ target }) => showStop(target.valueAsNumber)}
      />
      <select
        aria-label="Speed"
        value={player.speed}
        onChange={({ target }) => player.setSpeed(Number(target.value))}
      >
        {speeds.map((speed) => (
          <option key={speed} value={speed}>
            {speed}×
          </option>
        ))}
      </select>
      <button type="button" disabled={keyPosition < 0} onClick={() => showStop(keyPosition)}>
        Key row
      </button>
      <button type="button" onClick={() => player.show(undefined)}>
        Present
      </button>
    </fieldset>
  );
}

/** Says whether the picture is past or present, and what happened at its row. */
export function ReplayCaption({ player: { rows, position, row, isAutomatic } }: PlayerProps): ReactNode {
  if (position === undefined || row === undefined) {
    return (
      <output className="caption">
        <b className="tense">Present</b>{' '}
        <small>
          {rows.length === 0 ? 'A step leaves its replay here.' : 'Play shows the step again, slowly.'}
        </small>
      </output>
    );
  }
  // A screen reader should announce the step's result, and not rows that nobody has asked for.
  return (
    <output className="caption" aria-live={isAutomatic ? 'off' : undefined}>
      <b className="tense">
        Past, {position + 1} of {rows.length}
      </b>{' '}
      <RowSentence row={row} />
    </output>
  );
}
