import type { VirtualEndpoint } from '../../virtual-node/index.ts';
import { describeSqlStatement, type FaultPoint } from '../points.ts';
import type { SimulationRunContext } from '../world.ts';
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
  #losesResponse = false;

  constructor(world: SimulationRunContext, client: VirtualEndpoint) {
    this.#world = world;
    this.#client = client;
  }

  /** Calls `proceed` when the statement may run; never if its client crashes here. */
  before({ executions }: PostgresWireStatement, isIdle: boolean, proceed: Proceed): void {
    const commitsItself = isIdle && !executions.some(({ command }) => command.begins);
    const commits = commitsItself || executions.some(({ command }) => command.commits);
    const tables = commits ? writtenBy([...this.#writes, ...executions]) : [];
    if (tables.length === 0) {
      proceed(false);
      return;
    }

    // Many workers poll with an UPDATE that matches no row. So unless a fault is injected here, the write
    // does not count as activity until `after` has seen it change rows.
    const { busyUntilMs, faults } = this.#world;
    const faultCount = faults.length;
    const held = this.#reach({ kind: 'commit', phase: 'before', tables });
    if (faults.length === faultCount) this.#world.busyUntilMs = busyUntilMs;

    const failure = this.#world.takeForcedFailure() ?? this.#drawFailure(tables);
    this.#losesResponse = failure === 'lost';
    this.#resume(held, () => proceed(failure === 'rollback'));
  }

  /** Calls `proceed` when the response may be sent. */
  after(
    { executions }: PostgresWireStatement,
    response: readonly PostgresMessage[],
    isIdle: boolean,
    proceed: Proceed,
  ): void {
    const tags = postgresCommandTagsOf(response);
    const hasFailed = postgresErrorField(response, 'code') !== undefined;
    const writes = executions.filter(({ command }) => command.writtenTables.length > 0);
    const hasWritten = writes.length > 0 && tags.some((tag) => affectedRows.test(tag));
    if (hasWritten) this.#writes.push(...writes);

    const ended = isIdle ? this.#writes.splice(0) : [];
    const hasCommitted = ended.length > 0 && !hasFailed && tags.at(-1) !== 'ROLLBACK';

    const used = unique(
      executions.flatMap(({ command }) => [...command.writtenTables, ...command.readTables]),
    );
    if (used.length > 0) this.#trace(executions, response);

    let held: Promise<void> | undefined;
    if (hasCommitted) {
      const detail = ended.map(describe).join('\n');
      held = this.#reach({ kind: 'commit', phase: 'after', tables: writtenBy(ended), detail });
    } else if (!hasWritten && !hasFailed) {
      const detail = executions.map(describe).join('\n');
      held = this.#reach({ kind: 'read', phase: 'after', tables: used, detail });
    }

    if (used.length > 0) this.#client.site = undefined;
    this.#resume(held, () => proceed(this.#losesResponse));
  }

  #reach(point: FaultPoint): Promise<void> | undefined {
    return this.#world.reach(this.#client.process, { ...point, site: this.#client.site });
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
