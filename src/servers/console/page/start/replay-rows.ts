import type { Replay, ReplayEntry, ReplayMoment } from '../../showcase/wire.ts';

/** A longer replay is folded. */
const unfoldedRowsMax = 20;
const foldedEntriesMin = 3;
/** The last rows tell how a step came out, so they are never folded as excess. */
const closingRowCount = 5;
/** The rows of the starting point and of the end. */
const framingRowCount = 2;

/** The entries of one row: a single one, or a fold. */
interface EntryGroup {
  readonly entries: readonly ReplayEntry[];
  readonly foldedAs?: 'repeats' | 'excess';
}

/** One stop of the player. `moment` is a position in the replay's `moments`. */
export type ReplayRow = { readonly moment: number } & (
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'entry'; readonly entry: ReplayEntry; readonly isInFold: boolean }
  | (Required<EntryGroup> & {
      readonly kind: 'fold';
      /** The position of its first entry in the replay. */
      readonly id: number;
      /** The entries of an open fold follow it as rows of their own. */
      readonly isOpen: boolean;
    })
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
  const withoutRepeats = shown.length > unfoldedRowsMax ? foldRepeats(shown) : shown.map(alone);
  const groups = showsRoutine ? withoutRepeats : foldExcess(withoutRepeats);
  const lastSetup = replay.entries[replay.entries.findIndex(isShown) - 1];
  const rows: ReplayRow[] = [{ kind: 'start', moment: lastSetup?.moment ?? 0 }];
  const lastMoment = (): number => rows.at(-1)?.moment ?? 0;

  for (const { entries, foldedAs } of groups) {
    const isFold = foldedAs !== undefined;
    const id = isFold ? replay.entries.indexOf(entries[0] as ReplayEntry) : -1;
    const isOpen = !isFold || openFolds.has(id);

    if (isFold) {
      const moment = isOpen ? lastMoment() : (entries.at(-1)?.moment ?? 0);
      rows.push({ kind: 'fold', id, entries, foldedAs, isOpen, moment });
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

const alone = (entry: ReplayEntry): EntryGroup => ({ entries: [entry] });

function foldRepeats(entries: readonly ReplayEntry[]): EntryGroup[] {
  return runsOfRepeats(entries).flatMap((run): EntryGroup[] =>
    run.length >= foldedEntriesMin ? [{ entries: run, foldedAs: 'repeats' }] : run.map(alone),
  );
}

/** Folds the rows that are too many, as far as they lie between the key row and the closing rows. */
function foldExcess(groups: readonly EntryGroup[]): readonly EntryGroup[] {
  const keyPosition = groups.findIndex(({ entries }) => entries.some(({ isKey }) => isKey));
  if (keyPosition < 0) return groups;

  const foldRowCount = 1;
  const openingRowsMax = unfoldedRowsMax - framingRowCount - closingRowCount - foldRowCount;
  const start = Math.max(keyPosition + 1, openingRowsMax);
  const count = groups.length - closingRowCount - start;
  if (count < foldedEntriesMin) return groups;

  const entries = groups.slice(start, start + count).flatMap((group) => group.entries);
  return groups.toSpliced(start, count, { entries, foldedAs: 'excess' });
}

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
