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
import { ConfinedDrop, confinementOf, type OwnSchema } from './confined-drop.ts';
import { GuardedMigration, type MigrationGuard } from './guarded-migration.ts';
import { announcesRemoval } from './ownership.ts';
import { queryOn } from './survey.ts';

type Send = TransactionSession['query'];

export interface SchemaBoundary {
  /** Set for a service that has a schema of its own. */
  readonly ownSchema: OwnSchema | undefined;
  /** Set for a service that has a record, and migrations to apply. */
  readonly guard: MigrationGuard | undefined;
}

/** PostgreSQL's `active_sql_transaction` and `invalid_transaction_termination`. */
const transactionRefusals: readonly unknown[] = ['25001', '2D000'];

const refusesTransaction = (error: unknown): boolean =>
  transactionRefusals.includes((error as { code?: unknown }).code);

/** A service's access to PostgreSQL, which keeps it from dropping or taking over the tables of others. */
export class PlacedPostgresEngine extends PostgresEngine {
  readonly #scope: ServiceSessionSettings;
  readonly #guard: MigrationGuard | undefined;
  #ownSchema: OwnSchema | undefined;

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
    if (kind === 'migration') return this.#runInMigration(statement);
    return this.#needsConfinement(statement) ? this.#runConfined(this, statement) : super.run(statement);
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
    const confined: TransactionSession =
      this.#ownSchema === undefined
        ? session
        : {
            query: this.#confining((statement) => session.query(statement)),
            commit: () => session.commit(),
            rollback: () => session.rollback(),
          };
    return kind === 'migration' && this.#guard !== undefined
      ? guardedSession(this.#guard, confined)
      : confined;
  }

  /** `send` must be within a transaction. */
  #confining(send: Send): Send {
    return (statement) => this.#dropOf(statement, send)?.inTransaction() ?? send(statement);
  }

  #dropOf(statement: SqlStatement, send: Send): ConfinedDrop | undefined {
    if (this.#ownSchema === undefined || confinementOf(statement) === undefined) return undefined;
    return new ConfinedDrop(this.#ownSchema, statement, send);
  }

  #runWithoutTransaction(statement: SqlStatement, kind?: 'migration'): Promise<StatementResult> {
    const send: Send = (each) => super.run(each, kind);
    const sendConfined: Send = (each) => super.run(each, kind, this.#scope.confined);
    return this.#dropOf(statement, send)?.outsideTransaction(sendConfined) ?? send(statement);
  }

  /** Runs a statement in a transaction of its own, unless it refuses one. */
  async #runConfined(engine: DatabaseEngine, statement: SqlStatement): Promise<StatementResult> {
    const session = await engine.begin({ isolationLevel: 'read committed' });
    let result: StatementResult;
    try {
      result = await session.query(statement);
    } catch (error) {
      await session.rollback();
      if (refusesTransaction(error)) return this.#runWithoutTransaction(statement);
      throw error;
    }
    await session.commit();
    return result;
  }

  /** In a migration without a transaction, a removal still gets one if possible, so it can be undone. */
  async #runInMigration(statement: SqlStatement): Promise<StatementResult> {
    const isBounded = this.#guard !== undefined || this.#ownSchema !== undefined;
    if (!isBounded || classifyStatement(statement.sql).kind !== 'other')
      return super.run(statement, 'migration');

    if (announcesRemoval(statement.sql)) {
      try {
        return await this.inMigrationSession(statement, (send) => this.#runUndoably(statement, send));
      } catch (error) {
        if (!refusesTransaction(error)) throw error;
      }
    }

    const send: Send = (each) => this.#runWithoutTransaction(each, 'migration');
    return this.#sendGuarded(statement, send, { canUndo: false });
  }

  /** The session ends after an error, which rolls the transaction back. */
  async #runUndoably(statement: SqlStatement, send: Send): Promise<StatementResult> {
    const query = queryOn(send);
    await query('BEGIN ISOLATION LEVEL READ COMMITTED');
    for (const setting of this.#scope.withoutTimeout.inTransaction) await query(setting);

    const result = await this.#sendGuarded(statement, this.#confining(send), { canUndo: true });
    await query('COMMIT');
    return result;
  }

  async #sendGuarded(
    statement: SqlStatement,
    send: Send,
    options: { canUndo: boolean },
  ): Promise<StatementResult> {
    if (this.#guard === undefined) return send(statement);

    const migration = new GuardedMigration(this.#guard, send, options);
    const result = await migration.query(statement);
    await migration.finish();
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
