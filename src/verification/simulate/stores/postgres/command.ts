import {
  stripSqlLiteralsAndComments,
  usesPlatformTables,
} from '../../../../storage/database/engines/index.ts';
import { limits } from '../../primitives/limits.ts';
import { labelsOfCommand } from '../../primitives/sql-labels.ts';
import { type PostgresTimeoutChange, parsePostgresTimeoutMs } from './timeouts.ts';
import { virtualizeSql } from './virtual-sql.ts';

/** What the simulation needs to know about the SQL text of a Query or Parse message. */
export interface SqlCommand {
  readonly sql: string;
  /** The SQL to send to the server, in which clocks, sleeps and timeouts no longer use real time. */
  readonly rewritten: string;
  /** The time that its `pg_sleep` calls take. */
  readonly sleepMs: number;
  readonly timeouts: readonly PostgresTimeoutChange[];
  /** Whether it is transaction control, such as BEGIN or SAVEPOINT, which must not run in a savepoint. */
  readonly isControl: boolean;
  /** Whether it reads or writes rows, and so may share its transaction with a further statement. */
  readonly isQuery: boolean;
  /** Whether it is a `CALL` or a `DO` block. */
  readonly isProcedural: boolean;
  /** The words that precede a parenthesis, among them the functions that it calls. */
  readonly calledNames: readonly string[];
  readonly begins: boolean;
  readonly commits: boolean;
  readonly listens: boolean;
  /** Whether it is `DISCARD ALL` or a `RESET`, which may undo the simulation's own settings. */
  readonly resetsSettings: boolean;
  readonly copiesFromClient: boolean;
  /** Whether its text only reads: it locks no row, and uses neither the clock nor an unknown function. */
  readonly isPureRead: boolean;
  /** Whether it is a pure read issued by Holdfast itself. */
  readonly isPoll: boolean;
  /** The names in its text, which label its fault points. `TableAccess` has what it really used. */
  readonly readTables: readonly string[];
  readonly writtenTables: readonly string[];
}

const timeoutSetting =
  /\bSET\s+(?:(LOCAL)\s+|SESSION\s+)?((?:statement|lock|idle_in\w+)_timeout)\s*(?:=|TO)\s*('[^']*'|\w+)/gi;
const sleep = /\bpg_sleep\(([\d.]+)\)/gi;
const control = /(^|; ?)(begin|start|commit|end|rollback|abort|savepoint|release|set transaction)\b/;

/** Matches the keywords and pure functions that may precede a parenthesis in a cacheable read. */
const pure = /\b(select|from|join|on|where|and|or|not|in|exists|as|min|max|count|sum|coalesce|cast) ?\(/g;
const impure = /\w ?\(|;|\b(for|into|current_\w+|localtime\w*|pg_\w+)\b/;

const cache = new Map<string, SqlCommand>();

export function analyzeSql(sql: string): SqlCommand {
  if (cache.size >= limits.cachedStatementsMax) cache.clear();
  const command = cache.get(sql) ?? readCommand(sql);
  cache.set(sql, command);
  return command;
}

function readCommand(sql: string): SqlCommand {
  const timeouts: PostgresTimeoutChange[] = [];
  let sleepMs = 0;
  const rewritten = virtualizeSql(sql)
    .replace(timeoutSetting, (_, local, name, value) => {
      timeouts.push({
        name: name.toLowerCase(),
        ms: parsePostgresTimeoutMs(value),
        isLocal: local !== undefined,
      });
      return 'SET lock_timeout = 1';
    })
    .replace(sleep, (_, seconds) => {
      sleepMs += 1_000 * Number(seconds);
      return 'pg_sleep(0)';
    });

  const outline = stripSqlLiteralsAndComments(sql);
  const isPureRead =
    rewritten === sql && outline.startsWith('select') && !impure.test(outline.replace(pure, ' '));

  return {
    sql,
    rewritten,
    sleepMs,
    timeouts,
    isControl: control.test(outline),
    isQuery: /^[( ]*(select|with|insert|update|delete|merge|table|values|execute)\b/.test(outline),
    isProcedural: /(^|; ?)(call|do)\b/.test(outline),
    calledNames: outline.match(/\w+(?= ?\()/g) ?? [],
    begins: /^(begin|start)\b/.test(outline),
    commits: /(^|; ?)(commit|end)\b/.test(outline),
    listens: /(^|; ?)listen\b/.test(outline),
    resetsSettings: /(^|; ?)(discard all|reset)\b/.test(outline),
    copiesFromClient: /^copy\b.*\bfrom stdin\b/.test(outline),
    isPureRead,
    isPoll: isPureRead && usesPlatformTables(sql),
    ...labelsOfCommand(sql, outline),
  };
}
