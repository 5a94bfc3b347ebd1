/** Generated handlers, as lists of statements whose effects do not depend on the order of the handlers. */
import { pickRandomElement } from '../../../../foundation/std/testing/index.ts';

const tenant = "nullif(current_setting('app.tenant', true), '')";
const circumstances = `concat_ws(' ', session_user, current_user, current_schema(),
  current_setting('lock_timeout'), current_setting('enable_seqscan'), current_setting('TimeZone'))`;

export const schemaSqlForRole = (role) => [
  `CREATE TABLE notes (program INTEGER, what TEXT, tenant TEXT DEFAULT ${tenant},
    circumstances TEXT DEFAULT ${circumstances})`,
  'ALTER TABLE notes ENABLE ROW LEVEL SECURITY',
  `CREATE POLICY own ON notes USING (tenant IS NOT DISTINCT FROM ${tenant})`,
  'CREATE TABLE switches (tenant TEXT)',
  'CREATE TABLE deferred (program INTEGER)',
  'CREATE TABLE totals AS SELECT 0 AS total',
  'CREATE TABLE gate ()',
  `CREATE SCHEMA acme AUTHORIZATION ${role}`,
  `GRANT ALL ON notes, switches, deferred, totals, gate TO ${role}`,
  `CREATE FUNCTION note(integer, text) RETURNS void LANGUAGE sql
    AS 'INSERT INTO public.notes VALUES ($1, $2)'`,
  `CREATE FUNCTION switch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    PERFORM set_config('app.tenant', NEW.tenant, true), set_config('role', '${role}', true);
    RETURN NEW; END $$`,
  'CREATE TRIGGER switch BEFORE INSERT ON switches FOR EACH ROW EXECUTE FUNCTION switch()',
  `CREATE FUNCTION at_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    PERFORM public.note(NEW.program, 'at the commit'); RETURN NULL; END $$`,
  `CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON deferred INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION at_commit()`,
];

export const tableSnapshotSql = `SELECT (SELECT json_agg(notes ORDER BY notes::text) FROM notes) AS notes,
  (SELECT count(*) FROM switches) AS switches, (SELECT total FROM totals)`;

/** A step is SQL, `publish`, `throw`, `{ caught }` or `{ savepoint, isKept }`. */
export function generateRandomSqlSteps(prng, id, role) {
  const setting = () =>
    pickRandomElement(prng, [
      `SET LOCAL ROLE ${role}`,
      `SET LOCAL SESSION AUTHORIZATION ${role}`,
      'SET LOCAL search_path = acme',
      `SET LOCAL app.tenant = 't${prng.below(3)}'`,
      "SET LOCAL lock_timeout = '1h'",
      "SET LOCAL TIME ZONE 'Asia/Tokyo'",
    ]);
  const query = () =>
    pickRandomElement(prng, [
      `INSERT INTO public.notes VALUES (${id}, 'inserted')`,
      `SELECT public.note(${id}, 'sees ' || count(*)) FROM public.notes WHERE program = ${id}`,
      `INSERT INTO public.switches VALUES ('t${prng.below(3)}')`,
      `INSERT INTO public.deferred VALUES (${id})`,
      `UPDATE public.totals SET total = total + ${id}`,
      `SELECT pg_advisory_xact_lock(${id})`,
      `SELECT public.note(${id}, 'holds ' || count(*)) FROM pg_locks
        WHERE pid = pg_backend_pid()
          AND (relation = 'public.gate'::regclass OR classid = 0 AND objid < 1000)`,
      'CREATE TEMPORARY TABLE scratch (n INTEGER) ON COMMIT DROP',
      'publish',
    ]);
  const failure = () =>
    pickRandomElement(prng, [
      'SELECT 1 / 0',
      'throw',
      `INSERT INTO public.notes VALUES (${id}, 'foreign', 'other')`,
    ]);
  const step = (depth) => {
    const kind = prng.below(20);
    if (kind < 5) return setting();
    if (kind < 6 + depth) return failure();
    if (kind < 7 + depth) return { caught: pickRandomElement(prng, [query, failure])() };
    if (kind < 10 && depth < 2) return { savepoint: steps(depth + 1), isKept: prng.below(2) === 0 };
    return query();
  };
  const steps = (depth) => Array.from({ length: 1 + prng.below(6) }, () => step(depth));

  const lock = 'LOCK TABLE public.gate';
  const lockInSavepoint = { savepoint: [setting(), lock, ...steps(1)], isKept: prng.below(2) === 0 };
  const opening = pickRandomElement(prng, [[], [], [lock], [setting(), lock], [lockInSavepoint]]);
  return [...opening, ...steps(0), `SELECT public.note(${id}, 'last')`];
}

/** `send` runs one statement, or publishes an event. */
export async function runSqlSteps(steps, send) {
  for (const step of steps) {
    if (step === 'throw') throw new Error('The handler gave up.');
    if (typeof step === 'string') await send(step);
    else if (step.caught) await runSqlSteps([step.caught], send).catch(() => {});
    else await runInSavepoint(step, send);
  }
}

async function runInSavepoint({ savepoint, isKept }, send) {
  await send('SAVEPOINT part');
  const [{ status }] = await Promise.allSettled([runSqlSteps(savepoint, send)]);
  if (status === 'rejected' || !isKept) await send('ROLLBACK TO part');
  await send('RELEASE part');
}
