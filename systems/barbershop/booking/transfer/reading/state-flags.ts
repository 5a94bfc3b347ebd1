import { ImportError } from '../../../contracts/files/problems.ts';
import type { TableRow } from '../formats/table.ts';
import { readFlag } from './cells.ts';
import type { Columns } from './columns.ts';
import { dateReadings, splitTime } from './dates.ts';
import { stateOfWord } from './vocabulary.ts';

const flaggedStates = ['cancelled', 'no_show'] as const;
type FlaggedState = (typeof flaggedStates)[number];

/** The state that a yes/no column gives a row, whatever its column of states says. */
export function flaggedStateOf(row: TableRow, columns: Columns): FlaggedState | undefined {
  const states = flaggedStates.flatMap((state) =>
    columns.texts(row, state).map((text) => stateOfFlag(text, state)),
  );
  return states.find((state) => state !== undefined);
}

/** Instead of a yes, a cell may name the state, or the day on which it was set. */
function stateOfFlag(text: string, stateOfColumn: FlaggedState): FlaggedState | undefined {
  const named = flaggedStates.find((state) => state === stateOfWord(text));
  if (named !== undefined) return named;

  const isSet = readFlag(text);
  if (isSet === false) return undefined;
  if (isSet || dateReadings(splitTime(text).date).size > 0) return stateOfColumn;
  throw new ImportError('bad_yes_no', { text });
}
