import { HoldfastError } from '../../../../foundation/std/index.ts';
import type { WarnOnce } from '../../warnings.ts';
import type { ServiceTableFilter } from '../ignored-schema.ts';
import { ownSchemaNamesFor } from './own-schema.ts';
import {
  hasDataIn,
  isSchemaEmpty,
  type Query,
  recordsIn,
  type ServiceRecord,
  type SurveyedSchema,
} from './survey.ts';

/** A service, and what its connection says about the place of its tables. */
export interface PlacementRequest extends ServiceTableFilter {
  readonly service: string;
  /** The schema in which the connection creates tables. */
  readonly defaultSchema: string;
  /** Whether the search path has the default schema only as `$user`. */
  readonly isUserSchema: boolean;
  /** Whether the URL has a `schema` parameter. */
  readonly namesSchema: boolean;
  readonly warn: WarnOnce;
}

export interface FoundPlace {
  readonly schema: SurveyedSchema;
  /** Whether the schema must be put in front of the connection's search path. */
  readonly isOwn: boolean;
  readonly record: ServiceRecord | undefined;
}

const refusal = (text: string): HoldfastError => new HoldfastError('failed_precondition', text);

/**
 * Finds the schema that has the service's tables, or returns undefined for a new service. Throws
 * `failed_precondition` if the settings lead away from its tables, and do not ask for a second set.
 */
export async function locateService(
  query: Query,
  schemas: readonly SurveyedSchema[],
  request: PlacementRequest,
): Promise<FoundPlace | undefined> {
  const { service, defaultSchema, namesSchema, warn } = request;
  const onPath = await findOnPath(query, schemas, request);
  if (namesSchema && onPath !== undefined) return onPath;

  const own =
    namesSchema && defaultSchema !== 'public' ? undefined : await findOwn(query, schemas, service);
  if (own !== undefined) {
    // A first start that failed leaves an empty schema, which must not outlast the correction of the URL.
    const mustHaveData = namesSchema || onPath !== undefined;
    if (!mustHaveData || (await hasDataIn(query, own.schema, request))) {
      checkOwnSchema(own, request);
      if (onPath !== undefined && onPath.schema !== own.schema) {
        warn(
          `${service} uses its tables in the schema ${own.schema.name}, not those in ${onPath.schema.name}.`,
        );
      }
      return own;
    }
  }

  if (onPath === undefined) await checkOtherSchemas(query, schemas, request);
  else await checkSearchPath(query, onPath, request);
  return onPath;
}

async function findOnPath(
  query: Query,
  schemas: readonly SurveyedSchema[],
  request: PlacementRequest,
): Promise<FoundPlace | undefined> {
  for (const schema of schemas.filter(({ isOnPath }) => isOnPath)) {
    const record = (await recordsIn(query, schema)).find(({ service }) => service === request.service);
    const isFinal = record !== undefined && record.state !== 'provisional';
    if (isFinal || (await hasDataIn(query, schema, request))) return { schema, isOwn: false, record };
    // A history hides those that follow it on the path.
    if (schema.readable.includes('schema_versions')) break;
  }
  return undefined;
}

async function findOwn(
  query: Query,
  schemas: readonly SurveyedSchema[],
  service: string,
): Promise<FoundPlace | undefined> {
  const names: readonly string[] = ownSchemaNamesFor(service);
  for (const schema of schemas.filter(({ name, isOwn }) => isOwn && names.includes(name))) {
    const records = await recordsIn(query, schema);
    const record = records.find((each) => each.service === service);
    const isOfAnother = record === undefined && records.some((each) => each.default_schema !== schema.name);
    if (!isOfAnother) return { schema, isOwn: true, record };
  }
  return undefined;
}

function checkOwnSchema({ schema, record }: FoundPlace, request: PlacementRequest): void {
  const { service, defaultSchema, namesSchema, warn } = request;
  const place = `The tables of ${service} are in the schema ${schema.name}`;
  if (!schema.isUsable) throw refusal(`${place}, which this database user may not use. Grant it USAGE.`);

  const placedFrom = record?.default_schema ?? defaultSchema;
  const isOtherTenant = placedFrom !== defaultSchema && placedFrom !== schema.name && !schema.isOnPath;
  if (isOtherTenant) {
    throw refusal(
      `${place}, for connections whose search_path begins with ${placedFrom}, not ${defaultSchema}. ` +
        `In DATABASE_URL, add schema=${schema.name} to use them, or name another schema for a separate set.`,
    );
  }
  if (namesSchema) {
    warn(`${place}, so schema=public in DATABASE_URL has no effect. To start anew, drop that schema.`);
  }
}

/**
 * A search path may begin with another schema than the service's to select a tenant, or to read that schema's
 * tables and extensions. An empty schema has nothing to read.
 */
async function checkSearchPath(
  query: Query,
  { schema, record }: FoundPlace,
  { service, defaultSchema, isUserSchema, warn }: PlacementRequest,
): Promise<void> {
  if (defaultSchema === schema.name || defaultSchema === record?.default_schema) return;

  const place = `The tables of ${service} are in the schema ${schema.name}`;
  const separation = `For a separate set, add schema=${defaultSchema} to DATABASE_URL.`;
  const selectsTenant =
    record !== undefined && !isUserSchema && (await isSchemaEmpty(query, defaultSchema));
  if (selectsTenant) {
    throw refusal(
      `${place}, but search_path begins with ${defaultSchema}. To use them, put ${schema.name} first. ` +
        separation,
    );
  }
  warn(`${place}, and it uses them although search_path begins with ${defaultSchema}. ${separation}`);
}

/** Tenants and staging copies share a database on purpose, so a schema that was asked for is allowed. */
async function checkOtherSchemas(
  query: Query,
  schemas: readonly SurveyedSchema[],
  request: PlacementRequest,
): Promise<void> {
  const { service, defaultSchema, namesSchema, warn } = request;
  for (const schema of schemas) {
    if (!(await hasDataIn(query, schema, { service }))) continue;

    const place = `${service} has tables in the schema ${schema.name}`;
    if (!namesSchema) {
      const alternative = `schema=${defaultSchema} to start with empty ones`;
      const remedy = `add schema=${schema.name} to use them, or ${alternative}`;
      throw refusal(`${place}, which DATABASE_URL does not name: ${remedy}.`);
    }
    warn(`${place}, but DATABASE_URL selects ${defaultSchema}, so it starts with a second, empty set.`);
    return;
  }
}
