import { useEffect, useState } from 'react';
import type { ActionView, ExperimentFrame, Replay, ReplayMoment } from '../../showcase/wire.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { type ReplayRow, rowsOf } from './replay-rows.ts';

/** How long each row is shown at speed 1. `replay.css` lets an arrow travel for most of that time. */
const rowMs = 1_800;

export const speeds = [0.5, 1, 2, 4];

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
  readonly showsRoutine: boolean;
  show(position: number | undefined): void;
  setPlaying(isPlaying: boolean): void;
  setSpeed(speed: number): void;
  setShowsRoutine(showsRoutine: boolean): void;
  toggleFold(id: number): void;
  /** Selects an earlier action, until the next one runs. */
  select(action: ActionView): void;
}

/** Loads the replay of the latest action, or of the one that the reader has selected, and plays it. */
export function useReplay(frame: ExperimentFrame): ReplayPlayer {
  const actions = [...frame.steps, ...Object.values(frame.controls).flat(), frame.heal];
  const [selectedId, setSelectedId] = useState<string>();
  const [position, setPosition] = useState<number>();
  const [isPlaying, setPlaying] = useState(false);
  const [showsRoutine, setShowsRoutine] = useState(false);
  const [openFolds, setOpenFolds] = useState<ReadonlySet<number>>(new Set());
  const [speed, setSpeed] = useState(1);

  const show = (next: number | undefined): void => {
    setPlaying(false);
    setPosition(next);
  };
  const isAnyRunning = actions.some(({ outcome }) => outcome?.state === 'running');
  // biome-ignore lint/correctness/useExhaustiveDependencies: each new action takes the picture back.
  useEffect(() => {
    setSelectedId(undefined);
    setOpenFolds(new Set());
    show(undefined);
  }, [frame.lastActionId, isAnyRunning]);

  const action = actions.find(
    ({ id, outcome }) => id === (selectedId ?? frame.lastActionId) && outcome?.state !== 'running',
  );
  const replay = useLoadedReplay(frame.sessionId, action);
  const rows = replay === undefined ? [] : rowsOf(replay, { showsRoutine, openFolds });
  const row = position === undefined ? undefined : rows[position];
  const previousRow = position === undefined ? undefined : rows[position - 1];

  const isLoaded = replay !== undefined;
  const isAtEnd = position !== undefined && position >= rows.length - 1;
  useEffect(() => {
    if (!isPlaying || !isLoaded) return;
    const timer = setTimeout(
      () => (isAtEnd ? setPlaying(false) : setPosition((position ?? -1) + 1)),
      rowMs / speed,
    );
    return () => clearTimeout(timer);
  }, [isPlaying, isLoaded, position, isAtEnd, speed]);

  return {
    ...{ action, replay, rows, position, row, isPlaying, speed, showsRoutine, show, setSpeed },
    past: row && replay?.moments[row.moment],
    before: row && previousRow && replay?.moments[previousRow.moment],
    setPlaying(next) {
      if (next && (position === undefined || isAtEnd)) setPosition(0);
      setPlaying(next);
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
      setPlaying(true);
    },
  };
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
