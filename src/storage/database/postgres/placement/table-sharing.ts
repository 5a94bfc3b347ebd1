import { HoldfastError } from '../../../../foundation/std/index.ts';
import { type Migrations, migrationStepsOf } from '../../migrations/list.ts';
import { isMarkedToRun } from '../../migrations/refusals.ts';
import { tablesNamedBy } from '../../named-tables.ts';

interface SharingRequest {
  readonly service: string;
  readonly migrations?: Migrations | undefined;
  /** Whether the URL has a `schema` parameter. */
  readonly namesSchema: boolean;
}

/**
 * Throws unless the service means to share a table that another service has created. `schema` in the URL does
 * not show that by itself, because many URLs have `schema=public` by habit.
 */
export function checkSharing(
  table: { readonly schema: string; readonly name: string; readonly owners: string },
  { service, migrations = [], namesSchema }: SharingRequest,
): void {
  const { schema, name, owners } = table;
  const marked = migrationStepsOf(service, migrations).filter(isMarkedToRun);
  if (namesSchema && tablesNamedBy(marked).some((each) => each.name === name)) return;

  const urlRemedy = namesSchema ? '' : `add schema=${schema} to DATABASE_URL, and `;
  throw new HoldfastError(
    'failed_precondition',
    `The table ${schema}.${name} belongs to ${owners}. Choose another name or schema. If ${service} shares ` +
      `it on purpose, ${urlRemedy}add the line "-- holdfast: run" to the migration's SQL`,
  );
}
