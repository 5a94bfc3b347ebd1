import {
  DatabaseUnavailable,
  type Engine,
  OutcomeUnknown,
  type Session,
} from '../../storage/database/engines/index.ts';
import type { VirtualProcess } from '../virtual-node/index.ts';
import type { World } from './world.ts';

/** Heartbeats never end, so they count neither as activity nor as points for faults. */
const readOrHeartbeat = /^\s*select|holdfast_\w*_(members|readers)/i;

/**
 * One process's use of a database, with faults around its commits. A `shared` engine is SQLite: it outlives
 * the process, and its statements would otherwise take no time, so that no two processes could interleave.
 */
export function withFaults(
  engine: Engine,
  world: World,
  process: VirtualProcess,
  isShared: boolean,
): Engine {
  const slowly = async <T>(work: () => Promise<T>): Promise<T> => {
    if (!isShared) return work();
    await process.sleep(world.latencyMs(process));
    return work().finally(() => whileRunning(world, process));
  };
  return {
    system: engine.system,
    schema: engine.schema,
    read: (statement, stalenessMsMax) => slowly(() => engine.read(statement, stalenessMsMax)),
    run: (statement, kind) => slowly(() => engine.run(statement, kind)),
    begin: (options) =>
      slowly(async () => sessionOf(await engine.begin(options), world, process, isShared)),
    settled: () => engine.settled(),
    isReady: () => engine.isReady(),
    servers: () => engine.servers(),
    close: async () => (isShared ? undefined : engine.close()),
  };
}

/** Waits while the process is paused, and forever after its crash. */
function whileRunning(world: World, process: VirtualProcess): Promise<void> | undefined {
  return process.isAlive && world.nowMs >= process.pausedUntilMs ? undefined : process.sleep(0);
}

function sessionOf(session: Session, world: World, process: VirtualProcess, isShared: boolean): Session {
  const writes: string[] = [];
  const end = (how: 'commit' | 'rollback'): Promise<void> => {
    process.onCrash.delete(rollback);
    return session[how]();
  };
  const rollback = (): Promise<void> => end('rollback');
  // PostgreSQL does this itself when the connection closes.
  if (isShared && !process.isAlive) void rollback();
  else if (isShared) process.onCrash.add(rollback);
  const point = async (where: string): Promise<void> => {
    if (writes.length > 0) world.point(process, where);
    await whileRunning(world, process);
  };
  return {
    rollback,
    async query(statement) {
      await whileRunning(world, process);
      const result = await session.query(statement);
      const hasChanged = result.rows.length > 0 || (result.numAffectedRows ?? 0n) > 0n;
      if (hasChanged && !readOrHeartbeat.test(statement.sql)) writes.push(describe(statement));
      return result;
    },
    async commit() {
      const tables = new Set(
        writes.map((text) => /(?:into|update|from) +"?(\w+)/i.exec(text)?.[1] ?? 'schema'),
      );
      const what = `a commit to ${[...tables].join(', ')}`;
      await point(`before ${what}`);
      const lost =
        writes.length > 0 &&
        world.strikes('commit', process.name, what, () => `loses its database during ${what}`);
      const isApplied = !lost || lost.random.chance(0.5);
      await end(isApplied ? 'commit' : 'rollback');
      if (writes.length > 0 && isApplied) {
        world.busy();
        world.tell({
          type: 'commit',
          from: process.name,
          text: `commits to ${[...tables].join(', ')}`,
          detail: writes.join('\n'),
        });
      }
      await point(`after ${what}`);
      if (isShared) await process.sleep(world.latencyMs(process));
      if (!lost) return;
      const cause = new Error('The connection was lost.');
      // A known rollback makes the transaction's callback run again.
      if (isApplied || lost.random.chance(0.5)) throw new OutcomeUnknown(cause);
      throw new DatabaseUnavailable(cause, { isTransient: true });
    },
  };
}

function describe({ sql, parameters }: Parameters<Session['query']>[0]): string {
  return parameters.length === 0 ? sql : `${sql} -- ${parameters.map(String).join(', ')}`;
}
