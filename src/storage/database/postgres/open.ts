import type { DatabaseEngine } from '../engine.ts';
import { limits } from '../limits.ts';
import type { Migrations } from '../migrations/list.ts';
import type { ProcessConnections, RefCountedConnectionsHandle } from '../process-connections.ts';
import type { SemaphorePermitHolder } from '../semaphore.ts';
import type { WarnOnce } from '../warnings.ts';
import { PostgresHostGroup, type PostgresHostGroupOptions } from './cluster.ts';
import { type PostgresConnections, PostgresEngine } from './engine.ts';
import { type ServiceTableFilter, wasUrlSchemaParameterIgnored } from './ignored-schema.ts';
import { OwnershipRules } from './placement/ownership.ts';
import { type PlacementOptions, placeService, type ServicePlace } from './placement/place.ts';
import { PlacedPostgresEngine } from './placement/placed-engine.ts';
import { ReadReplicaSelector } from './replicas.ts';
import { ServiceSessionSettings } from './scope.ts';
import { PostgresCrossInstanceNotifier } from './signals.ts';
import { schemaFromUrl, schemaParameterOf } from './url.ts';

export interface PostgresOptions
  extends PostgresHostGroupOptions,
    ServiceTableFilter,
    Pick<PlacementOptions, 'host' | 'expectations' | 'isCopy'> {
  readonly connections?: ProcessConnections | undefined;
  readonly serviceMigrations?: Migrations | undefined;
}

/** Connects to the hosts of `url`. Rejects if none of them is a primary. */
export async function openPostgres(
  url: string,
  options: PostgresOptions,
  warn: WarnOnce,
): Promise<DatabaseEngine> {
  const schema = schemaFromUrl(url);
  if (schema === undefined) return openEngine(url, options, warn);

  const engine = await openEngine(url, { ...options, ignoresSchema: true }, warn);
  let wasIgnored = false;
  try {
    wasIgnored = await wasUrlSchemaParameterIgnored(engine, schema, options);
  } finally {
    if (!wasIgnored) await engine.close();
  }
  if (!wasIgnored) return openEngine(url, options, warn);

  warn(
    'In DATABASE_URL, schema is not supported for tables that an earlier release created in the default ' +
      'schema, and has no effect: remove it, or move all tables, including those of Holdfast.',
  );
  return engine;
}

async function openEngine(url: string, options: PostgresOptions, warn: WarnOnce): Promise<DatabaseEngine> {
  const { clock, connections, statementTimeoutMs, poolSize } = options;
  const lease = await leaseConnections(url, options, warn);
  const urlSchema = options.ignoresSchema ? undefined : schemaFromUrl(url);

  try {
    // The probe of an ignored `schema` parameter must neither find nor record a place.
    const placement = options.ignoresSchema ? undefined : placementOptionsOf(url, options, warn);
    const place = placement && (await findPlace(lease.value, urlSchema, placement));
    const schema = place?.isOwn ? place : undefined;
    const isGuarded = placement?.migrations !== undefined && place?.isRecorded;
    const guard = isGuarded
      ? {
          service: placement.service,
          schema: place.name,
          isOwnSchema: place.isOwn,
          rules: new OwnershipRules(place, placement),
        }
      : undefined;

    const hasOwnTimeout = connections !== undefined && statementTimeoutMs !== limits.statementTimeoutMs;
    const scope = new ServiceSessionSettings({
      schema,
      urlSchema,
      statementTimeoutMs: hasOwnTimeout ? statementTimeoutMs : undefined,
      // A service's `poolSize` can lower its share of the shared pool. Only the URL can raise the pool's
      // total size.
      permitsMax: connections !== undefined && poolSize < limits.connectionsMax ? poolSize : undefined,
    });
    const ownSchema = schema && placement && { name: schema.name, service: placement.service, warn };
    return new PlacedPostgresEngine(lease, clock, scope, { ownSchema, guard });
  } catch (error) {
    await lease.release();
    throw error;
  }
}

async function findPlace(
  connections: PostgresConnections,
  urlSchema: string | undefined,
  placement: PlacementOptions,
): Promise<ServicePlace> {
  const borrowed = { value: connections, release: async (): Promise<void> => {} };
  const scope = urlSchema === undefined ? undefined : new ServiceSessionSettings({ urlSchema });
  const engine = new PostgresEngine(borrowed, placement.host.clock, scope);
  return placeService(engine, placement).finally(() => engine.close());
}

async function leaseConnections(
  url: string,
  options: PostgresOptions,
  warn: WarnOnce,
): Promise<RefCountedConnectionsHandle<PostgresConnections>> {
  if (options.connections === undefined) {
    const value = await connect(url, options, warn);
    return { value, release: () => value.close() };
  }

  const forAll: PostgresHostGroupOptions = {
    ...options,
    statementTimeoutMs: limits.statementTimeoutMs,
    poolSize: limits.sharedConnectionsMax,
    leaseConnectionsMax: limits.sharedLeaseConnectionsMax,
  };
  const key = options.ignoresSchema ? `default schema of ${url}` : url;
  return options.connections.lease(key, () => connect(url, forAll, warn));
}

function placementOptionsOf(
  url: string,
  options: PostgresOptions,
  warn: WarnOnce,
): PlacementOptions | undefined {
  const { host, service, hasNoMigrations, connections, serviceMigrations, expectations, isCopy } = options;
  if (service === undefined) return undefined;

  return {
    host,
    service,
    hasNoMigrations,
    migrations: serviceMigrations,
    expectations,
    isCopy,
    namesSchema: schemaParameterOf(url) !== undefined,
    prefersOwnSchema: connections?.urlWithSchemas === url,
    warn,
  };
}

async function connect(
  url: string,
  options: PostgresHostGroupOptions,
  warn: WarnOnce,
): Promise<PostgresConnections> {
  const holders = new Set<SemaphorePermitHolder>();
  const cluster = new PostgresHostGroup(url, { ...options, holders });
  for (const name of cluster.servers[0]?.settings.ignored ?? []) {
    warn(`In DATABASE_URL, ${name} is not supported as given, and has no effect.`);
  }

  try {
    await cluster.start();
  } catch (error) {
    await cluster.close();
    throw error;
  }

  const signals = new PostgresCrossInstanceNotifier(cluster, options.clock);
  const close = (): Promise<void> => {
    signals.close();
    return cluster.close();
  };
  return { cluster, replicas: new ReadReplicaSelector(cluster, options.clock), signals, holders, close };
}
