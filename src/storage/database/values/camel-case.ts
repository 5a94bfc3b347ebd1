import type { CamelCasePluginOptions, KyselyPlugin } from 'kysely';
import type { WarnOnce } from '../warnings.ts';
import type { ColumnMetadataCache } from './catalog.ts';

/** Warns if `CamelCasePlugin` would rename the keys inside stored JSON when it is read. */
export function warnOfRenamedJsonKeys(
  plugins: readonly KyselyPlugin[],
  catalog: ColumnMetadataCache,
  warn: WarnOnce,
): void {
  if (!plugins.some(renamesNestedKeys)) return;

  const column = [...catalog.tables.values()].flat().find(({ type }) => type.includes('json'));
  if (column === undefined) return;

  warn(
    `CamelCasePlugin renames the keys inside JSON values, such as those of ${column.table}.${column.name}: ` +
      'write new CamelCasePlugin({ maintainNestedObjectKeys: true }).',
  );
}

/** The application may have its own copy of Kysely, so the plugin is recognized by its members. */
function renamesNestedKeys(plugin: KyselyPlugin): boolean {
  if (!('camelCase' in plugin && 'opt' in plugin)) return false;
  return !(plugin.opt as CamelCasePluginOptions).maintainNestedObjectKeys;
}
