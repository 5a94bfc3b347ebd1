import { useEffect, useEffectEvent, useState } from 'react';
import type { ActionView, ExperimentFrame, Replay, ReplayMoment } from '../../showcase/wire.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { type ReplayRow, rowsOf } from './replay-rows.ts';

/** How long each row is shown at speed 1. `replay.css` lets an arrow travel for most of that time. */
const rowMs = 1_800;

export const speeds = [0.5, 1, 2, 4];

/** `automatic` is the playing that follows a step. It returns to the present at its end, or at a click. */
type Playback = 'paused' | 'requested' | 'automatic';

export interface ReplayPlayer {
  /** The action whose replay this is. Undefined until one has ended. */
  readonly action: ActionView | undefined;
  readonly replay: Replay | undefined;
  readonly rows: readonly ReplayRow[];
  /** These are undefined while the picture shows the present. */
  readonly position: number | undefined;
  readonly row: ReplayRow | undefined;
  readonly past: ReplayMoment | undefined;
  /** The moment of the previous row, if there is one. */
  readonly before: ReplayMoment | undefined;

  readonly speed: number;
  readonly isPlaying: boolean;
  readonly isAutomatic: boolean;
  readonly showsRoutine: boolean;
  show(position: number | undefined): void;
  setPlaying(isPlaying: boolean): void;
  setSpeed(speed: number): void;
  setShowsRoutine(showsRoutine: boolean): void;
  toggleFold(id: number): void;
  /** Selects an earlier action, until the next one runs. */
  select(action: ActionView): void;
}

/**
 * Loads the replay of the latest action, or of the one that the reader has selected, and plays it. The replay
 * of a step that has just succeeded plays by itself.
 */
export function useReplay(frame: ExperimentFrame): ReplayPlayer {
  const actions = [...frame.steps, ...Object.values(frame.controls).flat(), frame.heal];
  const [selectedId, setSelectedId] = useState<string>();
  const [position, setPosition] = useState<number>();
  const [playback, setPlayback] = useState<Playback>('paused');
  const [showsRoutine, setShowsRoutine] = useState(false);
  const [openFolds, setOpenFolds] = useState<ReadonlySet<number>>(new Set());
  const [speed, setSpeed] = useState(1);

  const show = (next: number | undefined): void => {
    setPlayback('paused');
    setPosition(next);
  };
  const isPlaying = playback !== 'paused';
  const isAutomatic = playback === 'automatic';
  useDismissal(isAutomatic, () => show(undefined));

  const runCount = actions.find(({ id }) => id === frame.lastActionId)?.runCount;
  const isAnyRunning = actions.some(({ outcome }) => outcome?.state === 'running');
  // biome-ignore lint/correctness/useExhaustiveDependencies: each new action takes the picture back.
  useEffect(() => {
    setSelectedId(undefined);
    setOpenFolds(new Set());
    const isPlayed = !isAnyRunning && playsByItself(frame);
    setPosition(isPlayed ? 0 : undefined);
    setPlayback(isPlayed ? 'automatic' : 'paused');
  }, [frame.lastActionId, runCount, isAnyRunning]);

  const action = actions.find(
    ({ id, outcome }) => id === (selectedId ?? frame.lastActionId) && outcome?.state !== 'running',
  );
  const replay = useLoadedReplay(frame.sessionId, action);
  const rows = replay === undefined ? [] : rowsOf(replay, { showsRoutine, openFolds });
  const row = position === undefined ? undefined : rows[position];
  const previousRow = position === undefined ? undefined : rows[position - 1];

  const isAtEnd = position !== undefined && position >= rows.length - 1;
  useRowTimer(isPlaying && replay !== undefined, position, speed, () => {
    if (isAtEnd) show(isAutomatic ? undefined : position);
    else setPosition((position ?? -1) + 1);
  });

  return {
    ...{ action, replay, rows, position, row, isPlaying, isAutomatic, speed, showsRoutine, show, setSpeed },
    past: row && replay?.moments[row.moment],
    before: row && previousRow && replay?.moments[previousRow.moment],
    setPlaying(next) {
      if (next && (position === undefined || isAtEnd)) setPosition(0);
      setPlayback(next ? 'requested' : 'paused');
    },
    setShowsRoutine(next) {
      show(undefined);
      setShowsRoutine(next);
    },
    toggleFold(id) {
      const others = [...openFolds].filter((each) => each !== id);
      setOpenFolds(new Set(openFolds.has(id) ? others : [...others, id]));
    },
    select({ id }) {
      setSelectedId(id);
      setOpenFolds(new Set());
      setPosition(0);
      setPlayback('requested');
    },
  };
}

function playsByItself({ steps, lastActionId }: ExperimentFrame): boolean {
  const step = steps.find(({ id }) => id === lastActionId);
  return step?.outcome?.state === 'done' && !matchMedia('(prefers-reduced-motion: reduce)').matches;
}

/** Calls `onEnd` when the row at `position` has been shown for long enough. */
function useRowTimer(isOn: boolean, position: number | undefined, speed: number, onEnd: () => void): void {
  const end = useEffectEvent(onEnd);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each row gets a new timer.
  useEffect(() => {
    if (!isOn) return;
    const timer = setTimeout(() => end(), rowMs / speed);
    return () => clearTimeout(timer);
  }, [isOn, position, speed]);
}

/**
 * Calls `onDismiss` for a click or Escape, before the page handles it. Other keys only move about the page.
 * A click in the player or the diagram does not count, because it decides by itself which row is shown.
 */
function useDismissal(isListening: boolean, onDismiss: () => void): void {
  const dismiss = useEffectEvent(onDismiss);
  useEffect(() => {
    if (!isListening) return;

    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    const onClick = ({ target }: Event): void => {
      if (!(target instanceof Element) || target.closest('.player, .sequence') === null) dismiss();
    };
    addEventListener('click', onClick, options);
    addEventListener('keydown', ({ key }) => key === 'Escape' && dismiss(), options);
    return () => listening.abort();
  }, [isListening]);
}

function useLoadedReplay(sessionId: string, action: ActionView | undefined): Replay | undefined {
  const [loaded, setLoaded] = useState<{ readonly path: string; readonly replay: Replay }>();
  const revision = action?.replayRevision;
  const path = action && `/api/experiments/${sessionId}/${action.id}/replay`;

  useEffect(() => {
    if (path === undefined || revision === undefined) return;

    let isWanted = true;
    // A failure means that the experiment has ended, which the page says already.
    fetchConsoleApi<Replay>(path).then(
      (replay) => isWanted && setLoaded({ path, replay }),
      () => {},
    );
    return () => {
      isWanted = false;
    };
  }, [path, revision]);
  return loaded?.path === path ? loaded?.replay : undefined;
}
