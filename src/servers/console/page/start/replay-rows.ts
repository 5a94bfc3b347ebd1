import type { Replay, ReplayEntry, ReplayMoment } from '../../showcase/wire.ts';

/** A longer replay folds its repeats. */
const unfoldedRowsMax = 20;
const foldedEntriesMin = 3;

/** One stop of the player. `moment` is a position in the replay's `moments`. */
export type ReplayRow = { readonly moment: number } & (
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'entry'; readonly entry: ReplayEntry; readonly isInFold: boolean }
  | {
      readonly kind: 'fold';
      /** The position of its first entry in the replay. */
      readonly id: number;
      readonly entries: readonly ReplayEntry[];
      /** The entries of an open fold follow it as rows of their own. */
      readonly isOpen: boolean;
    }
);

export interface RowChoices {
  readonly showsRoutine: boolean;
  readonly openFolds: ReadonlySet<number>;
}

/** Two entries that differ only in a measured time say the same. */
export const gistOf = ({ sentence }: ReplayEntry): string => sentence.replace(/ after \d+ ms/, '');

/** Returns the state before the first entry, the entries, and the last state if no entry shows that. */
export function rowsOf(replay: Replay, { showsRoutine, openFolds }: RowChoices): ReplayRow[] {
  const isShown = ({ isRoutine }: ReplayEntry): boolean => showsRoutine || !isRoutine;
  const shown = replay.entries.filter(isShown);
  const runs = shown.length > unfoldedRowsMax ? runsOfRepeats(shown) : shown.map((entry) => [entry]);
  const lastSetup = replay.entries[replay.entries.findIndex(isShown) - 1];
  const rows: ReplayRow[] = [{ kind: 'start', moment: lastSetup?.moment ?? 0 }];
  const lastMoment = (): number => rows.at(-1)?.moment ?? 0;

  for (const entries of runs) {
    const isFold = entries.length >= foldedEntriesMin;
    const id = isFold ? replay.entries.indexOf(entries[0] as ReplayEntry) : -1;
    const isOpen = !isFold || openFolds.has(id);

    if (isFold) {
      const moment = isOpen ? lastMoment() : (entries.at(-1)?.moment ?? 0);
      rows.push({ kind: 'fold', id, entries, isOpen, moment });
    }
    if (!isOpen) continue;
    for (const entry of entries)
      rows.push({ kind: 'entry', entry, isInFold: isFold, moment: entry.moment });
  }

  const endMoment = replay.moments.length - 1;
  const isEndShown = boxesOf(replay.moments[lastMoment()]) === boxesOf(replay.moments[endMoment]);
  return isEndShown ? rows : [...rows, { kind: 'end', moment: endMoment }];
}

const boxesOf = (moment: ReplayMoment | undefined): string =>
  JSON.stringify([moment?.picture.rows, moment?.processes]);

/** Neighbours that each repeat an earlier entry form one run. Any other entry is a run by itself. */
function runsOfRepeats(entries: readonly ReplayEntry[]): ReplayEntry[][] {
  const said = new Set<string>();
  const runs: ReplayEntry[][] = [];
  let repeats: ReplayEntry[] | undefined;

  for (const entry of entries) {
    const meaning = `${gistOf(entry)} ${entry.fate}`;
    const isRepeat = said.has(meaning);
    said.add(meaning);

    if (isRepeat && repeats !== undefined) {
      repeats.push(entry);
      continue;
    }
    runs.push([entry]);
    repeats = isRepeat ? runs.at(-1) : undefined;
  }
  return runs;
}

export const isKeyRow = (row: ReplayRow): boolean => row.kind === 'entry' && row.entry.isKey === true;
