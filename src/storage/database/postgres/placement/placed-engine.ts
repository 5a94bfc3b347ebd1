import type { Clock } from '../../../../foundation/host/index.ts';
import type {
  BeginTransactionOptions,
  DatabaseEngine,
  SqlStatement,
  StatementResult,
  TransactionSession,
} from '../../engine.ts';
import { classifyStatement } from '../../operation.ts';
import type { RefCountedConnectionsHandle } from '../../process-connections.ts';
import { type PostgresConnections, PostgresEngine } from '../engine.ts';
import type { ServiceSessionSettings } from '../scope.ts';
import { confinementOf, explainConfinement, sendConfined } from './confined-drop.ts';
import { GuardedMigration, type MigrationGuard } from './guarded-migration.ts';
import { announcesRemoval } from './ownership.ts';
import { queryOn } from './survey.ts';

type Send = TransactionSession['query'];

export interface SchemaBoundary {
  /** Set for a service that has a schema of its own. */
  readonly ownSchema: string | undefined;
  /** Set for a service that is recorded in a schema which others may use too. */
  readonly guard: MigrationGuard | undefined;
}

/** PostgreSQL's `active_sql_transaction` and `invalid_transaction_termination`. */
const transactionRefusals: readonly unknown[] = ['25001', '2D000'];

/** A service's access to PostgreSQL, which keeps it from dropping or taking over the tables of others. */
export class PlacedPostgresEngine extends PostgresEngine {
  readonly #scope: ServiceSessionSettings;
  readonly #guard: MigrationGuard | undefined;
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
    if (this.#guard !== undefined) this.#guard.rules.continuesOtherTool = true;
  }

  override async begin(options: BeginTransactionOptions): Promise<TransactionSession> {
    return this.#bounded(await super.begin(options), options);
  }

  override run(statement: SqlStatement, kind?: 'migration'): Promise<StatementResult> {
    if (this.#needsConfinement(statement)) return this.#runConfined(this, statement, kind);

    const guard = this.#guard;
    if (kind === undefined || guard === undefined) return super.run(statement, kind);
    if (classifyStatement(statement.sql).kind !== 'other') return super.run(statement, kind);
    return this.inMigrationSession(statement, (send) => runGuarded(guard, statement, send));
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
    if (kind === 'migration' && this.#guard !== undefined) return guardedSession(this.#guard, session);

    const schema = this.#ownSchema;
    if (schema === undefined) return session;

    const send: Send = (statement) => session.query(statement);
    return {
      query: (statement) =>
        this.#needsConfinement(statement) ? sendConfined(schema, statement, send) : send(statement),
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

function guardedSession(guard: MigrationGuard, session: TransactionSession): TransactionSession {
  const migration = new GuardedMigration(guard, (statement) => session.query(statement), { canUndo: true });
  return {
    query: (statement) => migration.query(statement),
    async commit() {
      try {
        await migration.finish();
      } catch (error) {
        await session.rollback();
        throw error;
      }
      await session.commit();
    },
    rollback: () => session.rollback(),
  };
}

/** In a migration without a transaction, a removal still gets one if it allows that, so it can be undone. */
async function runGuarded(
  guard: MigrationGuard,
  statement: SqlStatement,
  send: Send,
): Promise<StatementResult> {
  const query = queryOn(send);
  const run = async (canUndo: boolean): Promise<StatementResult> => {
    const migration = new GuardedMigration(guard, send, { canUndo });
    const result = await migration.query(statement);
    await migration.finish();
    return result;
  };
  if (!announcesRemoval(statement.sql)) return run(false);

  await query('BEGIN ISOLATION LEVEL READ COMMITTED');
  try {
    const result = await run(true);
    await query('COMMIT');
    return result;
  } catch (error) {
    // The session ends with this statement, which rolls the transaction back.
    if (!transactionRefusals.includes((error as { code?: unknown }).code)) throw error;
    await query('ROLLBACK');
    return run(false);
  }
}
