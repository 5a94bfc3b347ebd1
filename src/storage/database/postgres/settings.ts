/**
 * A handler, or a trigger that it fires, may change the role or the search path, for example for row-level
 * security. So the platform's statements run between two commands that save and restore the handler's
 * settings. Both commands share the round trip of another statement, and last only until the transaction
 * ends.
 */
import pg from 'pg';

/**
 * The settings that the platform resets to the connection's initial values. The order matters:
 * `session_authorization` resets `role`.
 */
const initialNames = ['session_authorization', 'role', 'search_path', 'statement_timeout', 'lock_timeout'];

/**
 * Sequential scans are disabled, because in a serializable transaction they conflict with every write to the
 * table. JIT is disabled too, because the planner would then compile any scan that it cannot avoid.
 */
const disabledNames = ['enable_seqscan', 'jit'];

const names = [...initialNames, ...disabledNames];
const saved = 'holdfast.handler_settings';

const valuesOf = (settings: readonly string[]): string =>
  `ARRAY[${settings.map((name) => `current_setting('${name}')`).join(', ')}]`;

const assign = (name: string, value: string): string => `set_config('${name}', ${value}, true)`;

/** The calls are in the select list, because the planner may decide a condition without evaluating it. */
const commandOf = (assignments: readonly string[]): string => `SELECT ${assignments.join(', ')}`;

/** An expression for the values that `applyPlatformSettingsSql` takes. */
export const initialPostgresSettingsSql: string = valuesOf(initialNames);

/** `overrides` replace the values that the connection began with. */
export function applyPlatformSettingsSql(
  initialValues: readonly string[],
  overrides: ReadonlyMap<string, string>,
): string {
  const values = names.map((name, index) => overrides.get(name) ?? initialValues[index] ?? 'off');
  return commandOf([
    assign(saved, `${valuesOf(names)}::text`),
    ...names.map((name, index) => assign(name, pg.escapeLiteral(values[index] as string))),
  ]);
}

export const restoreHandlerSettingsSql: string = commandOf(
  names.map((name, index) => assign(name, `(current_setting('${saved}')::text[])[${index + 1}]`)),
);
