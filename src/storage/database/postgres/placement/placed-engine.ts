import type { Clock } from '../../../../foundation/host/index.ts';
import type {
  BeginTransactionOptions,
  DatabaseEngine,
  SqlStatement,
  StatementResult,
  TransactionSession,
} from '../../engine.ts';
import type { RefCountedConnectionsHandle } from '../../process-connections.ts';
import { type PostgresConnections, PostgresEngine } from '../engine.ts';
import type { ServiceSessionSettings } from '../scope.ts';
import { confinementOf, explainConfinement, sendConfined } from './confined-drop.ts';
import type { TableOwnershipGuard } from './table-owners.ts';

type Send = TransactionSession['query'];

export interface SchemaBoundary {
  /** Set for a service that has a schema of its own. */
  readonly ownSchema: string | undefined;
  /** Set for a service that is recorded in a schema which others may use too. */
  readonly guard: TableOwnershipGuard | undefined;
}

/** PostgreSQL's `active_sql_transaction` and `invalid_transaction_termination`. */
const transactionRefusals: readonly unknown[] = ['25001', '2D000'];

/** A service's access to PostgreSQL, which keeps it from dropping or taking over the tables of others. */
export class PlacedPostgresEngine extends PostgresEngine {
  readonly #scope: ServiceSessionSettings;
  readonly #guard: TableOwnershipGuard | undefined;
  #ownSchema: string | undefined;

  constructor(
    lease: RefCountedConnectionsHandle<PostgresConnections>,
    clock: Clock,
    scope: ServiceSessionSettings,
    { ownSchema, guard }: SchemaBoundary,
  ) {
    super(lease, clock, scope);
    this.#scope = scope;
    this.#ownSchema = ownSchema;
    this.#guard = guard;
  }

  adoptDefaultSchema(): void {
    this.#ownSchema = undefined;
  }

  override async begin(options: BeginTransactionOptions): Promise<TransactionSession> {
    return this.#bounded(await super.begin(options), options);
  }

  override run(statement: SqlStatement, kind?: 'migration'): Promise<StatementResult> {
    if (this.#needsConfinement(statement)) return this.#runConfined(this, statement, kind);
    if (kind === undefined || this.#guard === undefined) return super.run(statement, kind);
    return this.#guard.send(statement, (each) => super.run(each, each === statement ? kind : undefined));
  }

  override async reserve(): Promise<DatabaseEngine> {
    const plain = await super.reserve();
    const reserved: DatabaseEngine = {
      ...plain,
      begin: async (options) => this.#bounded(await plain.begin(options), options),
      run: (statement) =>
        this.#needsConfinement(statement) ? this.#runConfined(reserved, statement) : plain.run(statement),
    };
    return reserved;
  }

  #needsConfinement(statement: SqlStatement): boolean {
    return this.#ownSchema !== undefined && confinementOf(statement) !== undefined;
  }

  #bounded(session: TransactionSession, { kind }: BeginTransactionOptions): TransactionSession {
    const guard = kind === 'migration' ? this.#guard : undefined;
    const schema = this.#ownSchema;
    if (guard === undefined && schema === undefined) return session;

    const send: Send = (statement) => session.query(statement);
    return {
      query: (statement) => {
        if (schema !== undefined && this.#needsConfinement(statement))
          return sendConfined(schema, statement, send);
        return guard === undefined ? send(statement) : guard.send(statement, send);
      },
      commit: () => session.commit(),
      rollback: () => session.rollback(),
    };
  }

  /** Runs a statement in a transaction of its own or, if it refuses one, in a confined session. */
  async #runConfined(
    engine: DatabaseEngine,
    statement: SqlStatement,
    kind?: 'migration',
  ): Promise<StatementResult> {
    const inSession = (): Promise<StatementResult> =>
      super.run(statement, kind, this.#scope.confined).catch((error: unknown) => {
        throw explainConfinement(error, this.#ownSchema ?? '');
      });
    // A migration without a transaction holds a pooled connection for its lock, and has its own timeouts.
    if (kind === 'migration') return inSession();

    const session = await engine.begin({ isolationLevel: 'read committed' });
    let result: StatementResult;
    try {
      result = await session.query(statement);
    } catch (error) {
      await session.rollback();
      if (transactionRefusals.includes((error as { code?: unknown }).code)) return inSession();
      throw error;
    }
    await session.commit();
    return result;
  }
}
