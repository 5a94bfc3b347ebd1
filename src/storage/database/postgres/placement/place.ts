import { HoldfastError, must } from '../../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../../engine.ts';
import { DatabaseUnavailable } from '../../errors.ts';
import { limits } from '../../limits.ts';
import { type LockWaitOptions, retryWhileLocked } from '../../lock-wait.ts';
import type { Migrations } from '../../migrations/list.ts';
import { migrationsRecordedByOtherTool } from '../../migrations/other-tools.ts';
import { tablesLeftBy, tablesNamedBy } from '../../named-tables.ts';
import { quoteIdentifier } from '../../sql-text.ts';
import type { PostgresExpectations } from '../../wrong-database-error.ts';
import { migrationLock } from '../transaction.ts';
import { tableLabel } from './catalog-objects.ts';
import { checkCopyState } from './copy-state.ts';
import { type FoundPlace, locateService, type PlacementRequest } from './locate.ts';
import { createOwnSchema } from './own-schema.ts';
import { checkRestoreMarks, restoreMarksSql } from './restore-marks.ts';
import {
  existingTables,
  hasDataIn,
  hasTablesInAny,
  type Query,
  queryOn,
  recordColumns,
  recordsIn,
  recordTable,
  type ServiceRecord,
  type SurveyedSchema,
  surveySchemas,
  versionsIn,
} from './survey.ts';
import { checkSharing } from './table-sharing.ts';

export interface PlacementOptions
  extends Omit<PlacementRequest, 'defaultSchema' | 'isUserSchema'>,
    LockWaitOptions {
  /** Undefined for a script or a status command, which finds the service's place and decides nothing. */
  readonly migrations: Migrations | undefined;
  /** Whether a new service gets a schema of its own even if the default schema has room for it. */
  readonly prefersOwnSchema: boolean;
  readonly expectations?: PostgresExpectations | undefined;
  /** Whether `db copy` opens the database. */
  readonly isCopy?: boolean | undefined;
}

export interface ServicePlace {
  readonly name: string;
  readonly isOwn: boolean;
  /** False if the record could not be read or written. */
  readonly isRecorded: boolean;
  /** The schema in which the connection creates tables. */
  readonly defaultSchema: string;
  /** The `search_path` that a session begins with. */
  readonly defaultPath: string;
}

type Request = PlacementOptions & PlacementRequest & { readonly mayCreateSchema: boolean };
type Place = Omit<ServicePlace, 'defaultPath'>;

interface SessionFacts {
  readonly current: string | null;
  readonly defaultPath: string;
  readonly isUserSchema: boolean;
  readonly mayCreateSchema: boolean;
  readonly restoreMarks: readonly string[];
}

/** The advisory lock under which services are placed. It must not change: earlier releases take it too. */
const placementLock = 4_023_985_119;
/** PostgreSQL's `insufficient_privilege` and `read_only_sql_transaction`. */
const writeRefusals: readonly unknown[] = ['42501', '25006'];

/** Returns the schema of a service's tables. Until the service has any, each call decides and records it. */
export async function placeService(
  engine: DatabaseEngine,
  options: PlacementOptions,
): Promise<ServicePlace> {
  const read = queryOn((statement) => engine.read(statement));
  const [facts] = await read<SessionFacts>(`SELECT current_schema() AS current,
    current_setting('search_path') AS "defaultPath",
    coalesce(current_schema() = current_user AND current_setting('search_path') ~ '[$]user', false)
      AS "isUserSchema",
    has_database_privilege(current_database(), 'CREATE') AS "mayCreateSchema",
    ${restoreMarksSql} AS "restoreMarks"`);
  const { current, defaultPath, restoreMarks, ...connection } = must(facts, 'a row');
  const { expectations = {} } = options;
  checkRestoreMarks(restoreMarks, expectations);

  const request = { ...options, ...connection, defaultSchema: current ?? engine.schema ?? 'public' };

  const schemas = await surveySchemas(read);
  const found = await locateService(read, schemas, request);
  if (found !== undefined) await checkCopyState(read, found.schema, request);

  // A service usually has its tables where it was found, which saves a query of each other schema.
  const candidates = found === undefined ? schemas : [found.schema, ...schemas];
  const { refusalIfNew } = expectations;
  const isNew = refusalIfNew !== undefined && !(await hasTablesInAny(read, candidates, request.service));
  const refusal = isNew ? refusalIfNew : undefined;
  // A service without migrations leaves no trace if its user may not write the record, so that is tried.
  if (refusal !== undefined && options.migrations?.length !== 0) throw refusal;

  const place = placeOf(found, request);
  if (place.isRecorded || options.migrations === undefined || !engine.isReady())
    return { ...place, defaultPath };

  const subject = `The placement of ${options.service}`;
  const recorded = await retryWhileLocked(options, subject, () => tryToRecord(engine, request, refusal));
  return { ...(recorded ?? place), defaultPath };
}

/** Returns undefined if the database user may not write the record. A `refusal` is thrown in its place. */
async function tryToRecord(
  engine: DatabaseEngine,
  request: Request,
  refusal: HoldfastError | undefined,
): Promise<Place | undefined> {
  const session = await engine.begin({ isolationLevel: 'read committed' });
  let recorded: Place;
  try {
    recorded = await decideAndRecord(
      queryOn((statement) => session.query(statement)),
      request,
    );
    if (refusal !== undefined) throw refusal;
  } catch (error) {
    await session.rollback();
    // A user that may not write the record cannot create the service's tables either.
    const cause = error instanceof DatabaseUnavailable ? error.cause : error;
    if (writeRefusals.includes((cause as { code?: unknown } | undefined)?.code)) return undefined;
    throw error;
  }
  await session.commit();
  return recorded;
}

const placeOf = (found: FoundPlace | undefined, { defaultSchema }: Request): Place => ({
  name: found?.schema.name ?? defaultSchema,
  isOwn: found?.isOwn ?? false,
  isRecorded: found?.record !== undefined,
  defaultSchema,
});

async function decideAndRecord(query: Query, request: Request): Promise<Place> {
  const { service, defaultSchema } = request;
  await query('SET LOCAL statement_timeout = 0');
  await query(`SELECT pg_advisory_xact_lock(${placementLock})`);
  // The wait above needs no limit, because this one limits how long that lock is held.
  await query(`SET LOCAL lock_timeout = ${limits.migrationLockMs}`);
  const wasInDefaultSchema = await withdrawProvisionalRecord(query, request);

  const schemas = await surveySchemas(query);
  const found = await locateService(query, schemas, request);
  let place = placeOf(found, request);
  if (place.isRecorded) return place;
  if (found === undefined && (await getsOwnSchema(query, schemas, request, wasInDefaultSchema))) {
    place = { ...place, name: await createOwnSchema(query, service), isOwn: true };
  }

  const shared = schemas.find(({ name }) => name === place.name);
  const { objects, state } = place.isOwn
    ? { objects: [], state: 'complete' }
    : await firstClaims(query, shared, found, request);

  const schema = quoteIdentifier(place.name);
  const isMissing = (await query('SELECT FROM pg_namespace WHERE nspname = $1', place.name)).length === 0;
  if (isMissing) await query(`CREATE SCHEMA ${schema}`);
  await query(`CREATE TABLE IF NOT EXISTS ${schema}.${recordTable} ${recordColumns}`);
  const insert = `INSERT INTO ${schema}.${recordTable} VALUES ($1, $2, $3, $4)`;
  await query(insert, service, defaultSchema, objects, state);
  return { ...place, isRecorded: true };
}

/** Deletes the record that a start left in the default schema without migrating. Returns whether it did. */
async function withdrawProvisionalRecord(query: Query, request: Request): Promise<boolean> {
  const { service, defaultSchema } = request;
  const isUnused = async (): Promise<boolean> => {
    const schema = (await surveySchemas(query)).find(({ name }) => name === defaultSchema);
    const record = (await recordsIn(query, schema)).find((each) => each.service === service);
    if (schema === undefined || record?.state !== 'provisional') return false;
    return !(await hasDataIn(query, schema, request));
  };
  if (!(await isUnused())) return false;

  // That start may be in its first migration right now.
  await query(`SELECT pg_advisory_xact_lock(${migrationLock})`);
  if (!(await isUnused())) return false;

  await query(`DELETE FROM ${quoteIdentifier(defaultSchema)}.${recordTable} WHERE service = $1`, service);
  return true;
}

/** Returns what a service's record in a shared schema begins with. */
async function firstClaims(
  query: Query,
  shared: SurveyedSchema | undefined,
  found: FoundPlace | undefined,
  request: Request,
): Promise<Pick<ServiceRecord, 'objects' | 'state'>> {
  const { service, defaultSchema, migrations = [] } = request;
  if (found !== undefined) {
    const version = (await versionsIn(query, shared)).get(service) ?? 0;
    const tables = tablesLeftBy(migrations.slice(0, version));
    await warnOfSharedTables(query, shared, tables, request);
    return { objects: tables.map(tableLabel), state: 'inherited' };
  }

  const named = tablesNamedBy(migrations);
  const adopted = named.filter(({ action, isConditional }) => action === 'create' && isConditional);
  for (const other of await recordsIn(query, shared)) {
    for (const { name } of adopted.filter(({ name }) => other.objects.includes(tableLabel(name))))
      checkSharing({ schema: defaultSchema, name, owners: other.service }, request);
  }

  // A new service reserves its free names, so that one that starts beside it finds them taken.
  const names = named.map(({ name }) => name);
  const existing = await existingTables(query, defaultSchema, names);
  const continued = await continuedTables(query, migrations);
  const claimed = names.filter((name) => !existing.includes(name) || continued.includes(name));
  return { objects: claimed.map(tableLabel), state: migrations.length > 0 ? 'provisional' : 'complete' };
}

async function warnOfSharedTables(
  query: Query,
  schema: SurveyedSchema | undefined,
  tables: readonly string[],
  { service, warn }: Request,
): Promise<void> {
  for (const other of await recordsIn(query, schema)) {
    const shared = tables.filter((name) => other.objects.includes(tableLabel(name))).join(', ');
    if (shared !== '')
      warn(`${service} and ${other.service} both create ${shared} in one schema, and share the rows.`);
  }
}

/** A new service stays in the default schema, where other programs expect its tables, if that is safe. */
async function getsOwnSchema(
  query: Query,
  schemas: readonly SurveyedSchema[],
  request: Request,
  wasInDefaultSchema: boolean,
): Promise<boolean> {
  const { service, defaultSchema, namesSchema, prefersOwnSchema, mayCreateSchema, warn } = request;
  if (namesSchema) return false;

  await checkContinuedTables(query, request);

  const othersHaveSchemas = defaultSchema === 'public' && schemas.some(({ isOwn }) => isOwn);
  // Instances that start together must agree, even if a neighbour gets a schema between them.
  const isUsual = prefersOwnSchema || (othersHaveSchemas && !wasInDefaultSchema);
  if (isUsual && mayCreateSchema) return true;

  // The migrator would use that history, and so would every tenant whose search path leads to it.
  const history = schemas.find(
    ({ isOnPath, readable }) => isOnPath && readable.includes('schema_versions'),
  );
  if (history !== undefined && history.name !== defaultSchema) {
    const effect = mayCreateSchema ? 'gets a schema of its own' : 'records its migrations there';
    warn(
      `search_path leads from ${defaultSchema} to the migration history in ${history.name}, so ${service} ` +
        `${effect}. To keep a new service in ${defaultSchema}, ` +
        `add schema=${defaultSchema} to DATABASE_URL.`,
    );
    if (mayCreateSchema) return true;
  }

  const taken = await takenNames(
    query,
    schemas.find(({ name }) => name === defaultSchema),
    request,
  );
  if (taken.length === 0) {
    if (isUsual) warn(`The database user may not create a schema, so ${service} uses the default one.`);
    return false;
  }

  const problem = `In the schema ${defaultSchema}, another service or program has ${taken.join(', ')}`;
  const sharing = `add schema=${defaultSchema} to DATABASE_URL`;
  if (!mayCreateSchema) {
    const remedy = `Let the database user create a schema for ${service}, or to share them, ${sharing}.`;
    throw new HoldfastError('failed_precondition', `${problem}. ${remedy}`);
  }
  warn(`${problem}, so ${service} gets a schema of its own. To share them, drop that, and ${sharing}.`);
  return true;
}

/** Returns the tables of the service's migrations that belong to another service or program. */
async function takenNames(
  query: Query,
  shared: SurveyedSchema | undefined,
  request: Request,
): Promise<string[]> {
  const { service, defaultSchema, migrations = [], warn } = request;
  const named = tablesNamedBy(migrations);
  const existing = await existingTables(
    query,
    defaultSchema,
    named.map(({ name }) => name),
  );
  const records = await recordsIn(query, shared);

  // The tables of a service without a record cannot be told from those of another program.
  const owners = [...(await versionsIn(query, shared)).keys()].filter((owner) => !owner.includes('/'));
  const areAllRecorded = owners.every((owner) => records.some((record) => record.service === owner));
  const continued = await continuedTables(query, migrations);

  return named.flatMap(({ name, action, isConditional }) => {
    if (records.some(({ objects }) => objects.includes(tableLabel(name)))) return name;
    if (!existing.includes(name) || continued.includes(name)) return [];

    const expectsTable = action === 'create' ? isConditional : !isConditional;
    if (!expectsTable || !areAllRecorded) return name;
    warn(`${service} adopts the existing table ${defaultSchema}.${name}, which it did not create.`);
    return [];
  });
}

/** Drizzle's history does not say which schema it has migrated, so the tables are looked up. */
async function checkContinuedTables(query: Query, { service, migrations = [] }: Request): Promise<void> {
  const tables = await continuedTables(query, migrations);
  if (tables.length === 0) return;

  const found = await query<{ schema: string; visible: boolean }>(
    `SELECT nspname AS schema, pg_table_is_visible(c.oid) AS visible
       FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
      WHERE relkind IN ('r', 'p') AND relname = ANY ($1)`,
    tables,
  );
  const schema = found[0]?.schema;
  if (schema === undefined || found.some(({ visible }) => visible)) return;

  throw new HoldfastError(
    'failed_precondition',
    `Drizzle has created the tables of ${service} in the schema ${schema}, which DATABASE_URL does not ` +
      `name: add schema=${schema} to use them, or name another schema for a separate set.`,
  );
}

/** Returns the tables that Prisma or Drizzle has created from these migrations. */
async function continuedTables(query: Query, migrations: Migrations): Promise<string[]> {
  return tablesLeftBy(await migrationsRecordedByOtherTool(query, migrations));
}
