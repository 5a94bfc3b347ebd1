import { WrongTimeUseError } from '../../errors.ts';
import { classifyStatement } from '../../operation.ts';
import { mapSqlSegments, stripSqlLiteralsAndComments } from '../../sql-text.ts';
import { ownUsesOf, usesOfNewTrigger } from './bare-schema.ts';
import { formatOfParameter, type TimeFormat } from './formats.ts';
import { describeTimeMistake } from './messages.ts';
import { type FindFormat, firstMistakeIn } from './mistakes.ts';
import type { Operand, PossibleValues } from './operands.ts';
import { programsOf } from './program.ts';
import type { CleanScan, ColumnScans } from './scans.ts';
import { type ShortenedStatement, withShortenedLists } from './shortened-lists.ts';
import { qualifiedNameOf, type StoredColumns } from './stored-columns.ts';
import { valuesStoredIn } from './stored-values.ts';
import { type ValueUse, valueUsesIn } from './uses.ts';

const runComment = /^(--|\/\*)\s*holdfast:\s*run\b/;
const createsTrigger = /^create (temp(orary)? )?trigger\b/;
const createsTableFromQuery = /^create (temp(orary)? )?table\b.*\b(select|values)\b/;

/**
 * Refuses a statement that uses a time as a number, or compares it with a time in another format. SQLite's
 * compiled program says how each value is used, and holds until the schema changes. The parameters are judged
 * at each execution.
 */
export class StatementTimeCheck {
  readonly #statement: ShortenedStatement;
  readonly #columns: StoredColumns;
  readonly #scans: ColumnScans;
  readonly #isWrite: boolean;
  /** By the name of a scanned column. */
  readonly #storedValues = new Map<string, PossibleValues>();
  #uses: readonly ValueUse[] = [];
  /** Whether some of the uses may be those of a table's checks, generated columns or indexes. */
  #mayBlameSchema = false;

  constructor(sql: string, columns: StoredColumns, scans: ColumnScans) {
    const { name, kind } = classifyStatement(sql);
    this.#statement = withShortenedLists(sql);
    this.#columns = columns;
    this.#scans = scans;
    this.#isWrite = kind === 'write';
    if (hasRunComment(sql)) return;

    const definition = name === 'CREATE' ? stripSqlLiteralsAndComments(sql) : '';
    if (createsTrigger.test(definition)) {
      this.#uses = usesOfNewTrigger(columns.native, sql);
    } else if (kind !== 'other' || createsTableFromQuery.test(definition)) {
      const { sql: shortened, parametersOf } = this.#statement;
      const [program = []] = programsOf(columns.native, shortened);
      this.#uses = valueUsesIn(program, { columns, parametersOf });
      this.#mayBlameSchema = true;
    }
  }

  /** Takes the parameters before they are converted for SQLite. Throws a `WrongTimeUseError`. */
  beforeExecution(parameters: readonly unknown[]): void {
    let mistake = firstMistakeIn(this.#uses, parameters, this.#findFormat);

    if (mistake !== undefined && this.#mayBlameSchema) {
      const { sql, parametersOf } = this.#statement;
      this.#uses = ownUsesOf(this.#columns.native, sql, parametersOf) ?? this.#uses;
      this.#mayBlameSchema = false;
      mistake = firstMistakeIn(this.#uses, parameters, this.#findFormat);
    }
    if (mistake !== undefined) throw new WrongTimeUseError(describeTimeMistake(mistake));

    if (this.#isWrite && !this.#scans.isEmpty)
      this.#scans.forgetIf((scan) => this.#outdates(scan, parameters));
  }

  readonly #findFormat: FindFormat = (column, formats, other) =>
    this.#scans.find(this.#columns.native, column, formats, other);

  /** Whether this write may store one of the formats that a scan has not found. */
  #outdates({ column, formats }: CleanScan, parameters: readonly unknown[]): boolean {
    const stored = this.#storedValues.getOrInsertComputed(qualifiedNameOf(column), () => {
      const { sql, parametersOf } = this.#statement;
      const programs = programsOf(this.#columns.native, sql);
      return valuesStoredIn(column, programs, { columns: this.#columns, parametersOf });
    });

    const isMissed = (format: TimeFormat | undefined): boolean => formats.some((each) => each === format);
    const mayBeMissed = ({ format, column: source }: Operand): boolean => {
      if (format !== undefined) return isMissed(format === 'midnight' ? 'sqlite' : format);
      if (source !== undefined) return this.#findFormat(source, formats, undefined) !== undefined;
      // An unknown value may be any parameter, as NEW in a trigger may.
      return parameters.some((value) => isMissed(formatOfParameter(value)));
    };
    return stored.resolve(parameters).some(mayBeMissed);
  }
}

function hasRunComment(sql: string): boolean {
  let isFound = false;
  if (!sql.includes('holdfast:')) return isFound;

  mapSqlSegments(sql, String, (quoted) => {
    isFound ||= runComment.test(quoted);
    return quoted;
  });
  return isFound;
}
