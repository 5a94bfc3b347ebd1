import type { AnyTables, Transaction } from 'holdfast/database';
import type { Simulated } from 'holdfast/simulate';

type Row = Readonly<Record<string, unknown>>;
type Tables = ReadonlyMap<string, readonly Row[]>;

/** What a database has lost by going back. */
export interface Rollback {
  readonly service: string;
  /** The transactions of which a row was lost or has returned. */
  readonly transactionIds: ReadonlySet<unknown>;
  readonly lostEffects: readonly Row[];
}

const votePollsMax = 200;

/**
 * Sets a service's database back by a moment while it runs, as a failover to a lagging replica does. Resolves
 * to undefined if the database was too busy.
 */
export async function rollBack(simulated: Simulated, service: string): Promise<Rollback | undefined> {
  const { database, random, sleep } = simulated;
  const names = ['effects', ...bookkeepingTablesOf(service)];
  const transact = <T>(work: (tx: Transaction<AnyTables>) => Promise<T>): Promise<T | undefined> =>
    database(service)
      .transaction()
      .execute(work)
      .catch(() => undefined);

  await sleep(random.below(30));
  const copy = await transact((tx) => readTables(tx, names));
  if (copy === undefined) return undefined;

  if (service !== 'coordinator' && random.chance(0.6)) await untilVoted(simulated, service);
  else await sleep(random.below(300));

  return transact(async (tx) => {
    const latest = await readTables(tx, names);
    for (const [name, rows] of copy) {
      await tx.deleteFrom(name).execute();
      const values = name === 'effects' ? rows.map(withoutGeneratedId) : rows;
      if (values.length > 0) await tx.insertInto(name).values(values).execute();
    }

    const changed = names.flatMap((name) => [...onlyIn(latest, copy, name), ...onlyIn(copy, latest, name)]);
    const transactionIds = new Set(changed.map((row) => row.transaction_id ?? row.id));
    return { service, transactionIds, lostEffects: onlyIn(latest, copy, 'effects') };
  });
}

function withoutGeneratedId({ transaction_id, what }: Row): Row {
  return { transaction_id, what };
}

function bookkeepingTablesOf(service: string): string[] {
  const suffixes = service === 'coordinator' ? ['log'] : ['steps', 'locks'];
  return suffixes.map((suffix) => `holdfast_${service}_${suffix}`);
}

async function readTables(tx: Transaction<AnyTables>, names: readonly string[]): Promise<Tables> {
  const tables = new Map<string, readonly Row[]>();
  for (const name of names) tables.set(name, await tx.selectFrom(name).selectAll().execute());
  return tables;
}

function onlyIn(one: Tables, other: Tables, name: string): Row[] {
  const others = new Set(other.get(name)?.map((row) => JSON.stringify(row)));
  return one.get(name)?.filter((row) => !others.has(JSON.stringify(row))) ?? [];
}

async function untilVoted({ database, sleep }: Simulated, service: string): Promise<void> {
  const locks = database(service).selectFrom(`holdfast_${service}_locks`).select('id');
  for (let polls = 0; polls < votePollsMax; polls++) {
    if ((await locks.execute()).length > 0) return;
    await sleep(1);
  }
}
