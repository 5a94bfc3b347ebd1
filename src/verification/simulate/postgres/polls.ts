import type { Statement } from './statement.ts';
import type { Message } from './wire.ts';

/** Idle services poll all the time. A poll of one database is repeated for real only after a change. */
export class PollCache {
  /** These are most of the traffic, and show nothing that a run depends on. */
  readonly #healthChecks = new Map<string, Message[]>();
  readonly #polls = new Map<string, Message[]>();

  recall(statement: Statement): Message[] | undefined {
    return this.#healthChecks.get(statement.sql) ?? this.#polls.get(pollKey(statement) ?? '');
  }

  /** Takes note of a statement that left its session outside a transaction. */
  remember(statement: Statement, response: Message[]): void {
    const key = pollKey(statement);
    if (statement.sql.includes('pg_control_system()')) this.#healthChecks.set(statement.sql, response);
    else if (key !== undefined) this.#polls.set(key, response);
    else this.forget();
  }

  forget(): void {
    this.#polls.clear();
  }
}

function pollKey({ executions, names, messages, sql }: Statement): string | undefined {
  const isPoll = executions.length === 1 && executions[0]?.command.isPoll && names.length === 0;
  return isPoll ? sql + Buffer.concat(messages).toString('latin1') : undefined;
}
