import pg from 'pg';

/** The methods by which `pg` drives a query. Its type declarations omit them. */
interface ProtocolQuery extends pg.Submittable {
  prepare(connection: pg.Connection): void;
  handleDataRow(message: { readonly fields: readonly string[] }): void;
  handleCommandComplete(message: unknown, connection: pg.Connection): void;
}

const Query = pg.Query as unknown as new (config: object) => ProtocolQuery;

/** The commands that open a transaction, and how far the server has got with them. */
export interface Opening {
  readonly commands: readonly string[];
  completed: number;
  /** The value that one of the commands selected. */
  value?: string | undefined;
}

/**
 * The first statement of a transaction, sent in one round trip with the commands that open it. No Sync
 * message separates them, so after a failed BEGIN the server skips the statement, which would otherwise
 * commit on its own (PostgreSQL manual, "Message Flow", "Pipelining").
 */
export class OpeningQuery extends Query {
  readonly #opening: Opening;

  constructor(opening: Opening, config: object) {
    super({ ...config, queryMode: 'extended' });
    this.#opening = opening;
  }

  get #isOpen(): boolean {
    return this.#opening.completed === this.#opening.commands.length;
  }

  override prepare(connection: pg.Connection): void {
    for (const text of this.#opening.commands) {
      connection.parse({ name: '', text, types: [] }, true);
      connection.bind({}, true);
      connection.execute({}, true);
    }
    super.prepare(connection);
  }

  override handleDataRow(message: { readonly fields: readonly string[] }): void {
    if (this.#isOpen) super.handleDataRow(message);
    else this.#opening.value = message.fields[0];
  }

  override handleCommandComplete(message: unknown, connection: pg.Connection): void {
    if (this.#isOpen) super.handleCommandComplete(message, connection);
    else this.#opening.completed++;
  }
}
