/**
 * Migrations commit one by one, so a failed `db copy` leaves tables that look like the service's data. A
 * history of its own tells them apart: it has version 1 from before the first table, and 2 at the end.
 */
import { WrongDatabaseError } from '../../wrong-database-error.ts';
import { hasDataIn, type Query, type SurveyedSchema, versionsIn } from './survey.ts';

export const copyHistoryOf = (service: string): string => `${service}/db-copy`;

export const copyVersions = { begun: 1, finished: 2 } as const;

/** Keeps a service away from an unfinished copy, and a copy away from the tables of a service. */
export async function checkCopyState(
  query: Query,
  schema: SurveyedSchema,
  { service, isCopy }: { readonly service: string; readonly isCopy?: boolean | undefined },
): Promise<void> {
  const version = (await versionsIn(query, schema)).get(copyHistoryOf(service));

  if (!isCopy && version === copyVersions.begun) {
    throw new WrongDatabaseError(
      `PostgreSQL has only an unfinished copy of ${service}. ` +
        'Run npx holdfast db copy again, or remove DATABASE_URL to go on with SQLite.',
    );
  }
  if (isCopy && version === undefined && (await hasDataIn(query, schema, { service }))) {
    throw new WrongDatabaseError(
      `PostgreSQL has tables of ${service} already, in the schema ${schema.name}. Name an empty database.`,
    );
  }
}
