import pg from 'pg';

/**
 * Selects the names and values of what a pooler has set for its client, such as the encoding, a time zone or
 * a role. A reset undoes those too. The user and the role come last, because they may lack the right to set
 * the others.
 */
export const poolerSettingsSql = `ARRAY(SELECT ARRAY[name, current_setting(name)] FROM pg_settings
    WHERE source = 'session' AND name !~ '^transaction_(isolation|read_only|deferrable)$')
  || ARRAY[['session_authorization', current_setting('session_authorization')],
    ['role', current_setting('role')]]`;

/** Takes the result of `poolerSettingsSql`. */
export function restorePoolerSettingsSql(settings: readonly (readonly string[])[]): string {
  const calls = settings.map((setting) => `set_config(${setting.map(pg.escapeLiteral).join(', ')}, false)`);
  return `SELECT ${calls.join(', ')}`;
}
