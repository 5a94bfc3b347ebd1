/** A service whose customers set, change and remove schedules, and the check of what their runs did. */
import type { AnyTables, Database, Transaction } from 'holdfast/database';
import { defineJob, type FoundJob, type withJobs } from 'holdfast/jobs';
import { defineService, type ServiceDefinition } from 'holdfast/service';
import { z } from 'zod';

export const Digest = defineJob('digest', z.object({ org: z.int(), version: z.int() }), {
  group: ({ org }) => org,
  result: z.int(),
  keepMs: 86_400_000,
});

/** A customer with an even number changes only the payload, and one with an odd number the interval too. */
const intervalMsOf = (unitMs: number, org: number, version: number): number =>
  unitMs * (org % 2 === 1 && version % 2 === 1 ? 3 : 2);

interface Note {
  readonly id: number;
  readonly what: 'set' | 'removed' | 'run';
  readonly org: number;
  readonly version: number;
  readonly due: number;
}

/** The table has no unique constraint, which would hide a duplicate. */
const note = (tx: Transaction<AnyTables>, values: Omit<Note, 'id'>) =>
  tx.insertInto('notes').values(values).execute();

export function keyedDesk(
  library: { readonly withJobs: typeof withJobs },
  unitMs: number,
): ServiceDefinition {
  async function change(tx: Transaction<AnyTables>, org: number, removes: boolean): Promise<void> {
    const changes = await tx
      .selectFrom('notes')
      .select('what')
      .where('org', '=', org)
      .where('what', '<>', 'run')
      .execute();
    if (changes.some(({ what }) => what === 'removed')) return;

    const version = changes.length;
    const timing = {
      everyMs: intervalMsOf(unitMs, org, version),
      catchUp: 'all',
      allowSubMinute: true,
    } as const;
    if (removes) await tx.unschedule(Digest, `${org}`);
    else await tx.schedule(Digest, { org, version }, { key: `${org}`, ...timing });
    await note(tx, { what: removes ? 'removed' : 'set', org, version, due: 0 });
  }

  const service = defineService({
    name: 'desk',
    database: {
      migrations: ['CREATE TABLE notes (id {id}, what TEXT, org BIGINT, version BIGINT, due BIGINT)'],
    },
    http(app, { database }) {
      app.post<{ Body: { org: number; removes: boolean } }>(
        '/change',
        async ({ body: { org, removes } }) => {
          await database.transaction().execute((tx) => change(tx, org, removes));
          return {};
        },
      );
    },
  });
  return library.withJobs<{ digest: typeof Digest }>(service, {
    jobs: {
      digest: {
        on: Digest,
        backoffMs: 50,
        async handle({ payload, dueAtMs = 0 }, { tx }) {
          await note(tx, { what: 'run', ...payload, due: dueAtMs });
          return dueAtMs;
        },
      },
    },
  });
}

function ensure(condition: boolean, text: string): void {
  if (!condition) throw new Error(text);
}

type Run = FoundJob<typeof Digest>;

/** Checks one snapshot of the database, and returns the number of effects. */
export async function checkKeyedDesk(database: Database<AnyTables>, unitMs: number): Promise<number> {
  const { notes, jobs, schedules } = await database.transaction().execute(async (tx) => {
    const jobs: Run[] = [];
    let cursor: string | undefined;
    do {
      const page = await tx.listJobs(Digest, { allGroups: true, limit: 1_000, cursor });
      jobs.push(...page.items);
      cursor = page.cursor;
    } while (cursor !== undefined);

    const notes = (await tx.selectFrom('notes').selectAll().orderBy('id').execute()) as Note[];
    const { items } = await tx.listSchedules(Digest, { allGroups: true, limit: 1_000 });
    return { notes, jobs, schedules: items };
  });

  for (const [org, own] of Map.groupBy(notes, ({ org }) => org)) {
    const runs = jobs.filter(({ payload }) => payload.org === org).sort((a, b) => dueOf(a) - dueOf(b));
    checkDueTimes(org, runs, unitMs);
    checkEffects(org, runs, own);

    const last = own.findLast(({ what }) => what !== 'run');
    const schedule = schedules.find(({ key }) => key === `${org}`);
    const expected = last?.what === 'set' ? last.version : undefined;
    ensure(schedule?.payload.version === expected, `Changes: ${org} does not have its last schedule.`);

    // The two minutes are for clocks that differ, or have jumped.
    const isLate = schedule !== undefined && schedule.nextMs < Date.now() - 120_000;
    ensure(!isLate, `Not finished: the schedule of ${org} has not caught up.`);
  }
  return notes.filter(({ what }) => what === 'run').length;
}

const dueOf = ({ dueAtMs }: Run): number => Number(dueAtMs);

function checkDueTimes(org: number, runs: readonly Run[], unitMs: number): void {
  for (const [index, run] of runs.entries()) {
    const { version } = run.payload;
    const intervalMs = intervalMsOf(unitMs, org, version);
    ensure(dueOf(run) % intervalMs === 0, `Each due time once: ${org} ran at a time of another version.`);

    const before = runs[index - 1];
    if (before === undefined) continue;

    // A change of the interval starts the wait for the next due time anew.
    const gapMs = dueOf(run) - dueOf(before);
    const changeCount = version - before.payload.version;
    const gapMsMax = org % 2 === 1 && changeCount > 0 ? 3 * unitMs * (changeCount + 1) : intervalMs;
    ensure(changeCount >= 0, `Changes: ${org} ran an earlier version after a later one.`);
    ensure(gapMs > 0 && gapMs <= gapMsMax, `Each due time once: ${org} has a gap of ${gapMs} ms.`);
  }
}

function checkEffects(org: number, runs: readonly Run[], notes: readonly Note[]): void {
  const effects = notes.filter(({ what }) => what === 'run');
  const dueTimes = effects.map(({ due }) => due).sort((a, b) => a - b);
  const results = runs.flatMap((run) => (run.state === 'done' ? run.result : []));
  ensure(
    dueTimes.join() === results.join(),
    `Exactly once: the effects of ${org} differ from its outcomes.`,
  );

  const removal = notes.find(({ what }) => what === 'removed');
  if (removal === undefined) {
    ensure(!runs.some(({ state }) => state === 'cancelled'), `Changes: ${org} has lost a run.`);
    return;
  }

  // Runs of a key take turns, so only one can have been claimed.
  const lateCount = effects.filter(({ id }) => id > removal.id).length;
  const isWaiting = runs.some(({ state }) => state === 'waiting');
  ensure(lateCount <= 1 && !isWaiting, `Removal: ${org} has runs after its schedule was removed.`);
}
