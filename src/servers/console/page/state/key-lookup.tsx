import type { KeyVersion } from '../../../../storage/causal-store/index.ts';
import type { KeyVersionsByReplica } from '../../versions.ts';
import { usePolledConsoleFetch } from '../live/use-response.ts';
import { formatTimeOfDay } from '../parts/format.ts';
import { SearchBox } from '../parts/search-box.tsx';
import { ScrollableTable } from '../parts/table.tsx';
import { useUrlSearchParams } from '../place.ts';

/** Shows each replica's current value for a key. */
export function ReplicaKeyLookup({ service }: { readonly service: string }) {
  const key = useUrlSearchParams().get('key') ?? '';
  return (
    <div className="lookup">
      <div>
        Key
        <SearchBox
          parameter="key"
          label={`Key of ${service}`}
          placeholder="Enter a key to compare the replicas"
        />
      </div>
      {key !== '' && <Versions service={service} name={key} />}
    </div>
  );
}

function Versions({ service, name }: { readonly service: string; readonly name: string }) {
  const path = `/api/versions/${encodeURIComponent(service)}?key=${encodeURIComponent(name)}`;
  const { data, trouble } = usePolledConsoleFetch<KeyVersionsByReplica>(path);
  if (data === undefined) return <p className="scope">{trouble ?? 'Querying the replicas.'}</p>;
  const replicas = Object.entries(data.replicas);
  const versions = replicas.flatMap(([, replica]) =>
    typeof replica === 'string' ? [] : (replica.version ?? []),
  );
  const [latest] = versions.toSorted((one, other) => other.writtenMs - one.writtenMs);
  return (
    <ScrollableTable className="versions" columns={['Replica', 'Value', 'Written', 'Version']}>
      {replicas.map(([instance, replica]) => {
        const version = typeof replica === 'string' ? undefined : replica.version;
        const isOld = version !== undefined && latest !== undefined && nameOf(version) !== nameOf(latest);
        return (
          <tr key={instance}>
            <th scope="row">{instance}</th>
            <td>{typeof replica === 'string' ? replica : <Value version={replica.version} />}</td>
            <td>{version ? formatTimeOfDay(version.writtenMs) : '–'}</td>
            <td data-bad={isOld || undefined}>{version ? nameOf(version) : '–'}</td>
          </tr>
        );
      })}
    </ScrollableTable>
  );
}

function Value({ version }: { readonly version: KeyVersion | null }) {
  if (version === null) return <>never written</>;
  return version.value === null ? <>deleted</> : <code>{version.value}</code>;
}

/** Names a version by the incarnation that wrote it and its position in the order of writes. */
const nameOf = (version: KeyVersion | null): string =>
  version === null ? '' : `${version.life.slice(0, 6)}:${version.sequence}`;
