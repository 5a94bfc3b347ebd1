/** What a command may do, given where a service has its data and which database its variables select. */

import type { DatabaseRecord } from '../../../data-folder/index.ts';

export type RecordCommand = 'start' | 'migrate' | 'status' | 'accept' | 'reset' | 'copy';

/** Where the service has its data. */
export type DataState =
  /** `hasDataElsewhere`: the location that was last named has data, which a new default file would hide. */
  | { readonly state: 'none'; readonly hasDataElsewhere: boolean }
  | {
      /** `unrecorded` is an existing SQLite file without a record. */
      readonly state: DatabaseRecord['state'] | 'unrecorded';
      readonly engine: 'sqlite' | 'postgresql';
      /**
       * What is in the place of the service's SQLite file: the recorded one, the source of a move, or on
       * PostgreSQL the one that it would use without a URL. An interrupted move may leave only the log.
       */
      readonly file: 'present' | 'only its log' | 'gone';
      /** Whether `db copy` has moved the file aside, and it is still there. */
      readonly isFileAside: boolean;
    };

/** The database that the variables select. A `second tenant` is another schema of the same database. */
export type Target =
  'same file' | 'other file' | 'same database' | 'second tenant' | 'other database' | 'private server';

export type RecordRefusal =
  | 'would start empty'
  | 'would leave its data'
  | 'file is gone'
  | 'move was interrupted'
  | 'file is out of date'
  | 'partly moved elsewhere';

export type RecordDecision =
  | 'open'
  | 'open if it has tables'
  | 'record the target'
  | 'go back to the file'
  | 'copy the file'
  | 'end the move'
  | 'nothing'
  | { readonly refusal: RecordRefusal };

type ExistingData = Exclude<DataState, { state: 'none' }>;

const isFile = (target: Target): boolean => target === 'same file' || target === 'other file';

export function decide(data: DataState, target: Target, command: RecordCommand): RecordDecision {
  if (data.state === 'none') return decideWithoutData(data.hasDataElsewhere, command);
  if (command === 'copy') return decideCopy(data, target);
  if (command === 'accept' || command === 'reset') return decideAcceptance(data, target, command);

  // The services move together, so none starts on either database while some may be left to move.
  const isInterrupted = data.state === 'moving' && data.file !== 'gone';
  if (command === 'start' && isInterrupted) return { refusal: 'move was interrupted' };

  const isSame = target === 'same file' || target === 'same database' || target === 'second tenant';
  if (data.state === 'accepted' && isSame) return 'open';
  return isFile(target) ? decideOnSqlite(data, target) : decideOnPostgres(data, target, command);
}

function decideWithoutData(hasDataElsewhere: boolean, command: RecordCommand): RecordDecision {
  if (command === 'copy') return 'nothing';
  if (command === 'accept' || command === 'reset')
    return hasDataElsewhere ? 'record the target' : 'nothing';
  return hasDataElsewhere && command !== 'status' ? { refusal: 'would start empty' } : 'open';
}

function decideOnSqlite({ engine, file }: ExistingData, target: Target): RecordDecision {
  if (engine === 'postgresql') return { refusal: 'would leave its data' };
  if (target === 'other file') return 'open if it has tables';
  return file === 'present' ? 'open' : { refusal: 'file is gone' };
}

function decideOnPostgres(
  { state, engine, file }: ExistingData,
  target: Target,
  command: RecordCommand,
): RecordDecision {
  if (state === 'left' && (target === 'private server' || engine === 'sqlite')) return 'open';

  if (engine === 'postgresql') {
    if (target === 'private server') return { refusal: 'would leave its data' };
    return target === 'second tenant' ? 'open' : 'open if it has tables';
  }

  // After `db reset` there is nothing to leave behind.
  if (file !== 'present') return state === 'accepted' ? 'open' : 'open if it has tables';
  // Tables in PostgreSQL prove nothing here, because `db migrate` creates them without the rows.
  if (command === 'start' && state !== 'unrecorded') return { refusal: 'would leave its data' };
  return 'open if it has tables';
}

function decideAcceptance(data: ExistingData, target: Target, command: RecordCommand): RecordDecision {
  const { state, engine, file, isFileAside } = data;
  if (target === 'same file' && file === 'present') return 'nothing';

  const hasLeftSqlite = engine === 'postgresql' || state === 'left';
  const hasWayBack = file === 'present' ? state === 'moving' : hasLeftSqlite && isFileAside;
  return command === 'accept' && isFile(target) && hasWayBack ? 'go back to the file' : 'record the target';
}

function decideCopy({ state, engine, file }: ExistingData, target: Target): RecordDecision {
  if (state === 'moving') {
    if (file === 'present') return 'copy the file';
    const isMovingThere = target === 'same database' || target === 'second tenant';
    return isMovingThere ? 'end the move' : { refusal: 'partly moved elsewhere' };
  }

  if (engine === 'postgresql') return file === 'present' ? { refusal: 'file is out of date' } : 'nothing';
  if (file === 'present') return 'copy the file';
  if (state === 'left' && file === 'only its log') return 'end the move';
  return state === 'accepted' || state === 'left' ? 'nothing' : { refusal: 'file is gone' };
}
