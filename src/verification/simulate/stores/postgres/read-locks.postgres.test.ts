import { expect, it, onTestFinished, vi } from 'vitest';
import { exploreProgram } from '../../programs/testing/explore.ts';
import { SimulationRunContext } from '../../world/world.ts';
import { ReadLockCache } from './read-locks.ts';

/** Its reads reach other tables, or the clock, depending on their parameters and on the transaction. */
const program = {
  schema: `CREATE TABLE a (n int); CREATE TABLE b (n int); CREATE TABLE c (n int); INSERT INTO a VALUES (0);
    CREATE TABLE parts (n int) PARTITION BY LIST (n);
    CREATE TABLE even PARTITION OF parts FOR VALUES IN (0); CREATE TABLE odd PARTITION OF parts DEFAULT;
    CREATE FUNCTION peek(int) RETURNS int LANGUAGE plpgsql STABLE
      AS $$ BEGIN IF $1 > 0 THEN PERFORM FROM c; END IF; RETURN $1; END $$;
    CREATE VIEW timed AS SELECT now(), peek(n) FROM a`,
  requests: [['POST /add']],
  routes: `setInterval(() => query('SELECT * FROM timed').then(() => query('SELECT n FROM a')), 2000);
    route('POST /add', async () => {
      const [{ n }] = await query('SELECT n FROM a WHERE n >= $1', 0);
      await query('SELECT FROM parts WHERE n = $1', n % 2);
      await query('SELECT peek(n) FROM a');
      await query("SELECT ('now'::text)::timestamp FROM a");
      await query('SELECT FROM b WHERE n = $1', n === 0 ? 0 : 'no number').catch(() => {});
      await transactionIf(true, async (query) => {
        await query('UPDATE a SET n = n + 1');
        if (n > 0) await query('SELECT n FROM c');
        await query('SAVEPOINT s');
        for (const table of 'abb') await query('SELECT n FROM ' + table);
        await query('ROLLBACK TO s');
        for (const table of ['a', 'a', 'timed']) await query('SELECT * FROM ' + table);
      });
    });`,
};

it('observes the same tables, rows and times as a run that probes each statement', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const recall = vi.spyOn(ReadLockCache.prototype, 'recall');
  const reach = vi.spyOn(SimulationRunContext.prototype, 'reach');
  const observe = async (): Promise<unknown> => {
    reach.mockClear();
    await exploreProgram(program, { faults: [] });
    return {
      points: reach.mock.calls.map(([, point]) => point),
      traces: [...new Set(reach.mock.contexts)].map((world) => world.traceHash),
    };
  };

  const cached = await observe();
  expect(recall.mock.results.map(({ value }) => value)).toContainEqual(['a', 'b', 'c']);

  recall.mockReturnValue(undefined);
  expect(cached).toEqual(await observe());
});
