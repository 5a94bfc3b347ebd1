import { type Message, message, stringsOf, typeOf } from './wire.ts';

export type TimeoutName = 'statement_timeout' | 'lock_timeout' | 'idle_in_transaction_session_timeout';

/** The messages of a client up to a Sync or a Query, with what would take real time taken out. */
export interface Statement {
  readonly messages: readonly Message[];
  readonly sql: string;
  /** It begins or ends a transaction, or changes one in a way that a savepoint would undo or forbid. */
  readonly isControl: boolean;
  /** For a read whose result depends on the tables alone, what identifies it. */
  readonly readKey: string | undefined;
  /** The time that its `pg_sleep` calls take. */
  sleepMs: number;
  readonly timeouts: { readonly name: TimeoutName; readonly ms: number; readonly isLocal: boolean }[];
  /** The prepared statements that it creates. */
  readonly names: readonly string[];
}

const setting =
  /\bSET\s+(LOCAL\s+)?((?:statement|lock|idle_in\w+)_timeout)\s*(?:=|TO)\s*'?(\d+) ?(\w*)'?/gi;
const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, min: 60_000 };
const control = /(^|;)\s*(begin|start|commit|end|rollback|abort|savepoint|release|set transaction)\b/i;

/** Matches the keywords and pure functions that may precede a parenthesis in a cacheable read. */
const pure = /\b(select|from|join|on|where|and|or|not|in|exists|as|min|max|count|sum|coalesce|cast)\s*\(/gi;

const isPureRead = (sql: string): boolean =>
  /^\s*select/i.test(sql) &&
  !/[\w"]\s*\(|;|\b(for|into|current_\w+|localtime\w*|pg_\w+)\b/i.test(sql.replace(pure, ' '));

export function readStatement(given: readonly Message[]): Statement {
  const statement = { sql: '', sleepMs: 0, timeouts: [] as Statement['timeouts'], names: [] as string[] };
  const rewrite = (sql: string): string =>
    sql
      .replace(setting, (_, local, name, count, unit) => {
        statement.timeouts.push({
          name: name.toLowerCase(),
          ms: Number(count) * (unitMs[unit] ?? 1),
          isLocal: local !== undefined,
        });
        return 'SET lock_timeout = 1';
      })
      .replace(/\bpg_sleep\(([\d.]+)\)/gi, (_, seconds) => {
        statement.sleepMs += 1_000 * Number(seconds);
        return 'pg_sleep(0)';
      });
  const messages = given.map((each) => {
    const type = typeOf(each);
    if (type !== 'Q' && type !== 'P') return each;
    // A Parse has the statement's name before its text.
    const start = type === 'P' ? each.indexOf(0, 5) + 1 : 5;
    const end = each.indexOf(0, start);
    if (start > 6) statement.names.push(stringsOf(each)[0] ?? '');
    statement.sql = each.toString('utf8', start, end);
    const sql = rewrite(statement.sql);
    return sql === statement.sql
      ? each
      : message(type, Buffer.concat([each.subarray(5, start), Buffer.from(sql), each.subarray(end)]));
  });
  const isSimple = typeOf(given[0] as Message) === 'Q';
  const isControl = control.test(
    isSimple && !statement.sql.includes('$$') ? statement.sql : statement.sql.split(';', 1).join(),
  );
  const isPure =
    given.filter((each) => 'PQ'.includes(typeOf(each))).length === 1 && isPureRead(statement.sql);
  const readKey =
    isPure && statement.names.length === 0 ? Buffer.concat(given).toString('latin1') : undefined;
  return { ...statement, messages, isControl, readKey };
}
