import {
  DatabaseUnavailable,
  type Engine,
  OutcomeUnknown,
  type Session,
} from '../../storage/database/engines/index.ts';
import { never, type Process } from './process.ts';

/** Heartbeats never end, so they count neither as activity nor as points for faults. */
const readOrHeartbeat = /^\s*select|holdfast_event_(members|readers)/i;

/** One process's connection to its service's database, which outlives the process. */
export function connect(shared: Engine, process: Process): Engine {
  const { world, name } = process;
  const slowly = async <T>(work: () => Promise<T>): Promise<T> => {
    await process.wait();
    return work();
  };
  return {
    system: shared.system,
    read: (statement) => slowly(() => shared.read(statement)),
    run: (statement) => slowly(() => shared.run(statement)),
    async begin(options) {
      const session = await slowly(() => shared.begin(options));
      const rollBack = (): Promise<void> => {
        process.onCrash.delete(rollBack);
        return session.rollback();
      };
      if (!process.isAlive) return rollBack().then(never);
      process.onCrash.add(rollBack);
      let writes = false;
      const commit = async (): Promise<void> => {
        if (writes) await process.point('before a commit');
        const isLost = writes && world.strikes('commit', name, () => 'loses its database during a commit');
        const isApplied = !isLost || world.prng.chance(0.5);
        await (isApplied ? session.commit() : session.rollback()).finally(() =>
          process.onCrash.delete(rollBack),
        );
        if (writes) world.busy();
        if (writes) await process.point('after a commit');
        await process.wait();
        if (!isLost) return;
        const cause = new Error('The connection was lost.');
        // A known rollback makes the transaction's callback run again.
        if (isApplied || world.prng.chance(0.5)) throw new OutcomeUnknown(cause);
        throw new DatabaseUnavailable(cause, { isTransient: true });
      };
      const query: Session['query'] = async (statement) => {
        if (!process.isAlive) return never();
        const result = await session.query(statement);
        const hasChanged = result.rows.length > 0 || (result.numAffectedRows ?? 0n) > 0n;
        writes ||= hasChanged && !readOrHeartbeat.test(statement.sql);
        return result;
      };
      return { query, commit: () => (process.isAlive ? commit() : never()), rollback: rollBack };
    },
    settled: async () => {},
    isReady: () => true,
    servers: () => shared.servers(),
    close: async () => {},
  };
}
