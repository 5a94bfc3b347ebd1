import type { CamelCasePluginOptions, KyselyPlugin } from 'kysely';
import { HoldfastError } from '../../../foundation/std/index.ts';

/** By default `CamelCasePlugin` renames the keys inside JSON too, and two keys may then become one. */
export function refuseImplicitJsonRenaming(plugin: KyselyPlugin): void {
  // The application may have its own copy of Kysely, so the plugin is recognized by its members.
  if (!('camelCase' in plugin && 'opt' in plugin)) return;
  if ((plugin.opt as CamelCasePluginOptions).maintainNestedObjectKeys !== undefined) return;

  throw new HoldfastError(
    'invalid_argument',
    'CamelCasePlugin would rename the keys inside JSON values, which can lose some of them. Write new ' +
      'CamelCasePlugin({ maintainNestedObjectKeys: true }), or false if your code reads the renamed keys.',
  );
}
