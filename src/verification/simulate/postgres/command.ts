import {
  stripSqlLiteralsAndComments,
  usesPlatformTables,
} from '../../../storage/database/engines/index.ts';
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
  readonly begins: boolean;
  readonly commits: boolean;
  readonly listens: boolean;
  readonly copiesFromClient: boolean;
  /** Whether it is a read issued by Holdfast itself whose result depends only on the tables' contents. */
  readonly isPoll: boolean;
  readonly readTables: readonly string[];
  readonly writtenTables: readonly string[];
}

const timeoutSetting =
  /\bSET\s+(?:(LOCAL)\s+|SESSION\s+)?((?:statement|lock|idle_in\w+)_timeout)\s*(?:=|TO)\s*('[^']*'|\w+)/gi;
const sleep = /\bpg_sleep\(([\d.]+)\)/gi;
const control = /(^|; ?)(begin|start|commit|end|rollback|abort|savepoint|release|set transaction)\b/;
const read = /\b(?<!(?:extract ?\(\w+|distinct) )(?:from|join) (?:only )?(?!lateral\b)([\w.]+)(?![\w.(])/g;
const write =
  /\b(?:(?:insert|merge) into|delete from|truncate(?: table)?|(?<!\b(?:for|do|key|on) )update) ([\w.]+)/g;
const catalog = /^(pg_|information_schema\.)/;

/** Matches the keywords and pure functions that may precede a parenthesis in a cacheable read. */
const pure = /\b(select|from|join|on|where|and|or|not|in|exists|as|min|max|count|sum|coalesce|cast) ?\(/g;
const impure = /\w ?\(|;|\b(for|into|current_\w+|localtime\w*|pg_\w+)\b/;

const cacheSizeMax = 2_000;
const cache = new Map<string, SqlCommand>();

export function analyzeSql(sql: string): SqlCommand {
  if (cache.size >= cacheSizeMax) cache.clear();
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
  // `stripSqlLiteralsAndComments` lowers the case and replaces unusual characters of quoted names by `_`.
  // This undoes that.
  const asWritten = (name: string): string =>
    new RegExp(`"(${name.replaceAll('_', '.')})"`, 'i').exec(sql)?.[1] ?? name;
  const isPureRead = outline.startsWith('select') && !impure.test(outline.replace(pure, ' '));

  return {
    sql,
    rewritten,
    sleepMs,
    timeouts,
    isControl: control.test(outline),
    begins: /^(begin|start)\b/.test(outline),
    commits: /(^|; ?)(commit|end)\b/.test(outline),
    listens: /(^|; ?)listen\b/.test(outline),
    copiesFromClient: /^copy\b.*\bfrom stdin\b/.test(outline),
    isPoll: isPureRead && usesPlatformTables(sql),
    readTables: tablesIn(outline, read).map(asWritten),
    writtenTables: tablesIn(outline, write).map(asWritten),
  };
}

function tablesIn(outline: string, pattern: RegExp): string[] {
  const names = [...outline.matchAll(pattern)].map(([, name = '']) => name);
  const isAboutCatalog = names.some((name) => catalog.test(name));
  return isAboutCatalog ? [] : [...new Set(names.map((name) => name.replace(/^.*\./, '')))];
}
