interface RestoredService {
  readonly database: { migrate(owner: string, migrations: readonly string[]): Promise<void> };
  readonly restoreId?: string | undefined;
}

/** Empties a table of remembered devices once for each restore: one may have been ended after the backup. */
export async function forgetDevicesAfterRestore(
  { database, restoreId }: RestoredService,
  table: string,
): Promise<void> {
  // `db copy` carries a history of this name over as it is, so a copy does not empty the table again.
  if (restoreId)
    await database.migrate(`holdfast/identity/${table}/${restoreId}`, [`DELETE FROM ${table}`]);
}
