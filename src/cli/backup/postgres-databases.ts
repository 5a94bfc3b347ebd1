/** Finds the PostgreSQL databases of a backup or a restore, by the command's variables alone. */

import { nodeHost } from '../../foundation/host/node/index.ts';
import { must } from '../../foundation/std/index.ts';
import type { DatabaseLocation } from '../../storage/data-folder/index.ts';
import { selectedLocationOf } from '../../storage/database/database-record/index.ts';
import {
  type DatabaseFacts,
  DirectConnection,
  directUrlVariable,
} from '../../storage/database/dump/index.ts';
import { commandError } from '../invocation.ts';

/** The variables that select each service's database. */
export type VariablesByService = ReadonlyMap<string, NodeJS.ProcessEnv>;

export interface ConnectedDatabase {
  readonly connection: DirectConnection;
  readonly facts: DatabaseFacts;
  /** The services whose URLs lead here, each with the location that it would record. */
  readonly locations: Map<string, DatabaseLocation>;
}

/** Connects once to each database of these services. Throws if one of them has no URL. */
export async function connectToDatabases(
  services: readonly string[],
  variablesByService: VariablesByService,
  resources: AsyncDisposableStack,
): Promise<ConnectedDatabase[]> {
  const urlOf = (service: string): string => variablesByService.get(service)?.DATABASE_URL?.trim() ?? '';
  const withoutUrl = services.filter((service) => urlOf(service) === '');
  if (withoutUrl.length > 0)
    throw commandError(
      `This command has no DATABASE_URL for the PostgreSQL data of ${withoutUrl.join(', ')}.`,
    );

  const { clock } = nodeHost({ faultsAllowed: false });
  const databases = new Map<string, ConnectedDatabase>();
  for (const [url, users] of Map.groupBy(services, urlOf)) {
    const directUrl = users
      .map((each) => variablesByService.get(each)?.[directUrlVariable]?.trim())
      .find(Boolean);
    const connection = resources.use(await DirectConnection.open(url, directUrl, clock));
    const facts = await connection.facts();

    const { locations } = databases.getOrInsert(facts.identity, {
      connection,
      facts,
      locations: new Map(),
    });
    for (const service of users)
      locations.set(service, must(selectedLocationOf(service, { DATABASE_URL: url }), 'a location'));
  }
  return [...databases.values()];
}
