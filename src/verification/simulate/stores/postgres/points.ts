import type { VirtualEndpoint } from '../../../virtual-node/index.ts';
import {
  describeSqlStatement,
  type FaultPoint,
  mergeTableAccess,
  type TableAccess,
} from '../../primitives/points.ts';
import { labelsOfAccess } from '../../primitives/sql-labels.ts';
import type { SimulationRunContext } from '../../world/world.ts';
import type { PostgresWireStatement, SqlCommandExecution } from './statement.ts';
import {
  bindParametersOf,
  type PostgresMessage,
  postgresCommandTagsOf,
  postgresErrorField,
  postgresMessageTypeOf,
  postgresServerMessageTypes,
} from './wire.ts';

/** Continues the statement, or breaks its connection if `isConnectionLost`. */
type Proceed = (isConnectionLost: boolean) => void;

/** Matches the tags of commands that changed rows. A `WITH` query that writes has the tag SELECT. */
const affectedRows = /^(INSERT 0|UPDATE|DELETE|MERGE|SELECT) [1-9]|^TRUNCATE/;

const unique = (names: readonly string[]): string[] => [...new Set(names)];
const writtenBy = (executions: readonly SqlCommandExecution[]): string[] =>
  unique(executions.flatMap(({ command }) => command.writtenTables));

function describe({ command, bind }: SqlCommandExecution): string {
  const parameters = bind === undefined ? [] : bindParametersOf(bind);
  return describeSqlStatement({ sql: command.sql, parameters });
}

/**
 * Reports the reads and commits of one connection as points where a fault can be injected. It finds them in
 * the protocol messages, so it works with any driver.
 */
export class FaultPointReporter {
  readonly #world: SimulationRunContext;
  readonly #client: VirtualEndpoint;
  /** The commands that have changed rows in the open transaction. */
  #writes: SqlCommandExecution[] = [];
  #accesses: TableAccess[] = [];
  #losesResponse = false;
  readonly #writingFunctions: ReadonlySet<string>;

  constructor(world: SimulationRunContext, client: VirtualEndpoint, writingFunctions: ReadonlySet<string>) {
    this.#writingFunctions = writingFunctions;
    this.#world = world;
    this.#client = client;
  }

  /** Calls `proceed` when the statement may run; never if its client crashes here. */
  before({ executions }: PostgresWireStatement, isIdle: boolean, proceed: Proceed): void {
    const commitsItself = isIdle && !executions.some(({ command }) => command.begins);
    const commits = commitsItself || executions.some(({ command }) => command.commits);
    const pending = [...this.#writes, ...executions];
    const tables = commits ? this.#targetsOf(pending) : [];
    if (tables.length === 0) {
      proceed(false);
      return;
    }

    // Many workers poll with an UPDATE that matches no row. So unless a fault is injected here, the write
    // does not count as activity until `after` has seen it change rows.
    const { busyUntilMs, faults } = this.#world;
    const faultCount = faults.length;
    const detail = pending[0]?.command.sql;
    const held = this.#reach(executions, { kind: 'commit', phase: 'before', tables, detail });
    if (faults.length === faultCount) this.#world.busyUntilMs = busyUntilMs;

    const failure = this.#world.takeForcedFailure() ?? this.#drawFailure(tables);
    this.#losesResponse = failure === 'lost';
    this.#resume(held, () => proceed(failure === 'rollback'));
  }

  /** Calls `proceed` when the response may be sent. */
  after(
    { executions }: PostgresWireStatement,
    response: readonly PostgresMessage[],
    access: TableAccess,
    isIdle: boolean,
    proceed: Proceed,
  ): void {
    const tags = postgresCommandTagsOf(response);
    const hasFailed = postgresErrorField(response, 'code') !== undefined;
    const writes = executions.filter(({ command }) => command.writtenTables.length > 0);
    const hasAffectedRows = writes.length > 0 && tags.some((tag) => affectedRows.test(tag));
    const hasWritten = hasAffectedRows || (access.changed.length > 0 && !hasFailed);
    if (hasWritten) {
      this.#writes.push(...(hasAffectedRows ? writes : executions));
      this.#accesses.push(access);
    }

    const ended = isIdle ? this.#writes.splice(0) : [];
    const endedAccess = mergeTableAccess(isIdle ? this.#accesses.splice(0) : []);
    const hasCommitted = ended.length > 0 && !hasFailed && tags.at(-1) !== 'ROLLBACK';

    const used = unique(
      executions.flatMap(({ command }) => [...command.writtenTables, ...command.readTables]),
    );
    if (used.length > 0) this.#trace(executions, response);

    let held: Promise<void> | undefined;
    if (hasCommitted) {
      const detail = ended.map(describe).join('\n');
      const named = writtenBy(ended);
      const tables = named.length > 0 ? named : endedAccess.changed;
      held = this.#reach(executions, {
        kind: 'commit',
        phase: 'after',
        tables,
        access: endedAccess,
        detail,
      });
    } else if (!hasFailed && (!hasWritten || this.#world.isExplored)) {
      const detail = executions.map(describe).join('\n');
      const tables = used.length > 0 ? used : labelsOfAccess(access);
      held = this.#reach(executions, {
        kind: 'read',
        phase: 'after',
        tables,
        access,
        detail,
        hasRows: tags.some((tag) => affectedRows.test(tag)),
        isUncommitted: hasWritten,
      });
    }

    if (used.length > 0) this.#client.site = undefined;
    this.#resume(held, () => proceed(this.#losesResponse));
  }

  /** Returns the application's line that has sent the current statement, if it is known. */
  siteOf(executions: readonly SqlCommandExecution[]): string | undefined {
    const { site: sentAt } = this.#client;
    const { needsSites, lazyQueries } = this.#world;
    return needsSites ? lazyQueries.siteOf(executions.at(-1)?.command.sql ?? '', sentAt) : sentAt;
  }

  /** Names what a commit is about to write: its tables, or else the functions that may write for it. */
  #targetsOf(executions: readonly SqlCommandExecution[]): string[] {
    const named = writtenBy(executions);
    if (named.length > 0) return named;

    const called = executions.flatMap(({ command }) =>
      command.isQuery || command.isProcedural ? command.calledNames : [],
    );
    return unique(called.filter((name) => this.#writingFunctions.has(name)));
  }

  #reach(executions: readonly SqlCommandExecution[], point: FaultPoint): Promise<void> | undefined {
    const { process } = this.#client;
    const site = this.siteOf(executions);
    const isBesideTransaction = [...this.#world.connections].some(
      ({ client, idleInTransactionMs }) => client === process && idleInTransactionMs !== undefined,
    );
    return this.#world.reach(process, { ...point, site, isBesideTransaction });
  }

  #resume(held: Promise<void> | undefined, work: () => void): void {
    const resume = (): void => this.#client.process.wake(work);
    if (held === undefined) resume();
    else void held.then(resume);
  }

  #drawFailure(tables: readonly string[]): 'rollback' | 'lost' | undefined {
    const { process } = this.#client;
    if (!process.isAlive) return undefined;

    const fault = this.#world.strikesCommit(process, tables);
    return fault && (fault.random.chance(0.5) ? 'lost' : 'rollback');
  }

  /** Adds the rows to the run's trace, except catalog rows, whose object ids differ between databases. */
  #trace(executions: readonly SqlCommandExecution[], response: readonly PostgresMessage[]): void {
    if (executions.some(({ command }) => /\bpg_|information_schema/.test(command.sql))) return;
    for (const row of response) {
      if (postgresMessageTypeOf(row) === postgresServerMessageTypes.dataRow) this.#world.trace(row);
    }
  }
}
