import { consoleSnapshotsBetween } from '../live/past.ts';
import { formatCount } from '../parts/format.ts';
import {
  knownReplicaIncarnations,
  type ReplicaGroupProps,
  replicaMissingWriteCount,
  replicaNameOf,
  type VersionVector,
  versionVectorOf,
} from './replicas.ts';

/**
 * A write counts as missing, rather than in flight, if one replica had it this long ago and another still
 * lacks it.
 */
const inFlightMs = 2_000;
/** How far back to search for the latest full snapshot that is at least `inFlightMs` old. */
const lookBackMs = 20_000;

/**
 * The version vectors of a causal store: how many writes of each incarnation each replica has. Instances are
 * scraped one after another, so very recent writes do not count as missing.
 */
export function VersionVectorTable({ replicas, shown }: ReplicaGroupProps) {
  const before = consoleSnapshotsBetween(shown.atMs - lookBackMs, shown.atMs - inFlightMs).at(-1);
  const all = replicas.map(versionVectorOf);
  const incarnations = knownReplicaIncarnations(all, replicas);
  const earlier = replicas.map(({ instance }) => versionVectorOf(before?.tables.instances[instance]));
  if (incarnations.length === 0) return null;
  return (
    <div className="wide">
      <table className="vectors">
        <thead>
          <tr>
            <th scope="col">Version vector, by origin</th>
            {incarnations.map((incarnation) => (
              <th key={incarnation} scope="col" title={`incarnation ${incarnation.split(' ')[1]}`}>
                {replicaNameOf(incarnation, replicas)}
              </th>
            ))}
            <th scope="col">Missing writes</th>
          </tr>
        </thead>
        <tbody>
          {replicas.map(({ instance }, index) => {
            const vector: VersionVector = all[index] ?? new Map();
            const missing = incarnations.reduce(
              (sum, incarnation) => sum + replicaMissingWriteCount(vector, earlier, incarnation),
              0,
            );
            return (
              <tr key={instance}>
                <th scope="row">{instance}</th>
                {incarnations.map((incarnation) => (
                  <td
                    key={incarnation}
                    data-bad={replicaMissingWriteCount(vector, earlier, incarnation) > 0 || undefined}
                  >
                    {vector.has(incarnation) ? formatCount(vector.get(incarnation) ?? 0) : '–'}
                  </td>
                ))}
                <td data-bad={missing > 0 || undefined}>
                  {vector.size === 0 ? 'not responding' : missing === 0 ? 'none' : formatCount(missing)}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}
