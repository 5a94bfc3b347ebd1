import type { Setting, Settings } from '../../../../application/service/index.ts';
import type { EffectiveServiceConfig } from '../../effective.ts';

const groups: readonly (readonly [name: keyof Settings, title: string])[] = [
  ['own', 'Set by the config'],
  ['environment', 'Environment'],
  ['limits', 'Limits'],
];

/** A setting of all instances of a service. */
interface Row {
  readonly name: string;
  /** One value if all instances agree, and otherwise one per instance. */
  readonly values: readonly string[];
  /** The default value, or undefined if only the service knows it. */
  readonly byDefault: string | undefined;
}

export function ServiceSettingsTables({ instances }: Pick<EffectiveServiceConfig, 'instances'>) {
  const reported = Object.entries(instances).flatMap(([instance, settings]) =>
    typeof settings === 'string' ? [] : [[instance, settings] as const],
  );
  const silent = Object.entries(instances).filter(([, settings]) => typeof settings === 'string');
  return (
    <>
      {silent.map(([instance, why]) => (
        <p key={instance} className="wrong">
          {instance}: {String(why)}
        </p>
      ))}
      {groups.map(([group, title]) => {
        const rows = rowsOf(reported.map(([instance, settings]) => [instance, settings[group]] as const));
        const custom = rows.filter(isCustom);
        const defaults = rows.filter((row) => !isCustom(row));
        if (rows.length === 0) return null;
        return (
          <section key={group} aria-label={title}>
            <h2>{title}</h2>
            {custom.length > 0 && <SettingTable rows={custom} />}
            {defaults.length > 0 && (
              <details>
                <summary>
                  {custom.length === 0 ? `All ${defaults.length}` : `${defaults.length} more`} at default
                  values
                </summary>
                <SettingTable rows={defaults} />
              </details>
            )}
          </section>
        );
      })}
    </>
  );
}

function SettingTable({ rows }: { readonly rows: readonly Row[] }) {
  return (
    <table className="settings">
      <tbody>
        {rows.map((row) => (
          <tr key={row.name}>
            <th scope="row">{row.name}</th>
            <td>
              {row.values.map((value) => (
                <code key={value}>{value}</code>
              ))}
            </td>
            <td>
              {isCustom(row) && row.byDefault !== undefined && (
                <small>
                  default: <code>{row.byDefault}</code>
                </small>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const isCustom = ({ values, byDefault }: Row): boolean => values.some((value) => value !== byDefault);

function rowsOf(reported: readonly (readonly [instance: string, settings: readonly Setting[]])[]): Row[] {
  const [, first = []] = reported[0] ?? [];
  return first.map(({ name, byDefault }) => {
    const all = reported.map(([, settings]) => {
      const value = settings.find((each) => each.name === name)?.value;
      return value === null ? 'set (hidden)' : (value ?? 'none');
    });
    const isSame = new Set(all).size === 1;
    const values = isSame ? all.slice(0, 1) : reported.map(([instance], at) => `${instance}: ${all[at]}`);
    return { name, values, byDefault };
  });
}
