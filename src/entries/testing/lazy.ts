// These functions load their modules on first use, because a scenario file needs none of the servers or
// drivers.

import type * as services from '../../application/api/testing/index.ts';
import type * as scenario from '../../operations/scenario/index.ts';
import type { ProjectConfigSource } from '../../servers/serve/index.ts';
import type * as postgres from '../../storage/database/testing/postgres/index.ts';
import type { StartServicesFromConfigOptions } from './config-services.ts';

/**
 * Starts services on free ports in this process, each with an empty database. A definition that is listed
 * twice gets two instances with one database. A config, or the path of its file, runs as under `holdfast
 * serve`, and `address('gateway')` leads to its routes.
 *
 * ```ts
 * await using shop = await startServices([orders, payments]);
 * await shop.client(Orders).place({ id: 'o1', cents: 250 });
 * ```
 */
export async function startServices(
  source: ProjectConfigSource,
  options?: StartServicesFromConfigOptions,
): Promise<services.TestServices> {
  if (!Array.isArray(source))
    return (await import('./config-services.ts')).startServicesFromConfig(source, options);
  return (await import('../../application/api/testing/index.ts')).startServices(source, options);
}

/**
 * Runs services on virtual time, once for each seed, with the faults that the seed chooses. Rejects with a
 * `SimulationFailure` at the first seed that fails.
 *
 * ```ts
 * await simulate({ ...scenario, services: [orders, payments], seeds: 500 });
 * ```
 */
export const simulate: typeof scenario.simulate = async (options) =>
  (await import('../../operations/scenario/index.ts')).simulate(options);

/**
 * Creates an empty database on the PostgreSQL server at 127.0.0.1:5432.
 *
 * ```ts
 * await using shop = await startServices([orders], { database: newPostgres });
 * ```
 */
export const newPostgres: typeof postgres.newPostgres = async () =>
  (await import('../../storage/database/testing/postgres/index.ts')).newPostgres();
