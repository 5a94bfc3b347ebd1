/** The messages of the record's refusals. */

import { unreachable } from '../../../foundation/std/index.ts';
import { type DatabaseLocation, describeLocation } from '../../data-folder/index.ts';
import { WrongDatabaseError } from '../wrong-database-error.ts';
import type { RecordCommand, RecordRefusal } from './core/decide.ts';
import { isExistingFile } from './selected-location.ts';

export interface RefusalContext {
  readonly service: string;
  readonly command: RecordCommand;
  /** Where the data is. */
  readonly current: DatabaseLocation;
  readonly target: DatabaseLocation;
  /** The service's SQLite file. */
  readonly file: string | undefined;
  readonly hasDataDir: boolean;
}

/** The last two depend on what the target has. */
export type RefusalReason = RecordRefusal | 'has no tables' | 'is not the restored one';

export function wrongDatabaseError(reason: RefusalReason, context: RefusalContext): WrongDatabaseError {
  return new WrongDatabaseError(textOf(reason, context));
}

function textOf(reason: RefusalReason, context: RefusalContext): string {
  const { service, file } = context;
  const current = describeLocation(context.current);
  const target = describeLocation(context.target);
  const isToFile = 'file' in context.target;

  switch (reason) {
    case 'would start empty':
      return leavingText(`it would now start empty, in ${target}`, context);
    case 'would leave its data':
      return leavingText(`it would now use ${isToFile ? 'SQLite, in ' : ''}${target}`, context);
    case 'file is gone':
      return leavingText('that file is gone', context);
    case 'has no tables':
      return leavingText(
        `${isToFile ? `it would now use ${target}, which` : target} has none of its tables`,
        context,
      );
    case 'is not the restored one':
      return (
        `${service} was restored into ${current}, but DATABASE_URL leads to another database: ${target}. ` +
        `Correct it. To use that one instead of the restored data, run: npx holdfast db accept ${service}`
      );
    case 'move was interrupted':
    case 'partly moved elsewhere':
      return (
        `The move of ${service} to ${current} was interrupted in its last step. ` +
        'To end it, run npx holdfast db copy again, with the URL of that database. ' +
        'To go on with SQLite, run npx holdfast db accept without DATABASE_URL.'
      );
    case 'file is out of date':
      return (
        `${service} has its data in ${current}, so ${file} is not copied. ` +
        'If that file is out of date, move it away. If it has the right data, go back to it first: ' +
        `run npx holdfast db accept ${service} without DATABASE_URL.`
      );
    default:
      return unreachable(reason);
  }
}

function leavingText(problem: string, context: RefusalContext): string {
  const { service, command, current, target, hasDataDir } = context;
  const sentences = [`${service} has its data in ${describeLocation(current)}, but ${problem}.`];

  const isToPostgres = 'database' in target;
  if (isToPostgres && command === 'start' && isExistingFile(current)) {
    sentences.push('Run npx holdfast db copy to move the data there.');
  } else {
    sentences.push('Check DATABASE_URL, DATABASE_FILE and DATA_DIR, or restore a backup.');
  }
  if (isToPostgres && (command === 'migrate' || command === 'status')) {
    const condition = hasDataDir ? 'unset DATA_DIR, and ' : '';
    sentences.push(
      `If that database is another installation's, ${condition}name an empty folder with --data.`,
    );
  }

  const accept = `npx holdfast db accept ${service}`;
  sentences.push(`To go on without that data, run this with the service's variables: ${accept}`);
  return sentences.join(' ');
}
