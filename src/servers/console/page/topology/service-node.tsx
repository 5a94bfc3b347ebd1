import { Handle, type Node, type NodeProps, Position } from '@xyflow/react';
import type { ServiceCallTrafficRow, ServiceMetricsRow } from '../../wire.ts';
import { formatDuration, formatErrorRate, formatRate } from '../parts/format.ts';
import { HealthDot, healthLabel, type InstanceHealth } from '../parts/health.tsx';
import { Link } from '../parts/link.tsx';
import { withQueryParameter } from '../place.ts';

/** A node of the map, whose id is the service name. */
export type ServiceMapNode = Node<{
  readonly healths: readonly { readonly name: string; readonly health: InstanceHealth }[];
  readonly row: ServiceMetricsRow | undefined;
  readonly isChosen: boolean;
  readonly calls: readonly ServiceCallTrafficRow[];
}>;

const readyOf = ({ healths }: ServiceMapNode['data']): number =>
  healths.filter(({ health }) => health === 'ready').length;

export function serviceHealthOf(data: ServiceMapNode['data']): 'well' | 'hurt' | 'gone' {
  const ready = readyOf(data);
  return ready === data.healths.length ? 'well' : ready === 0 ? 'gone' : 'hurt';
}

/** A service on the map, with a dot for each instance. */
export function ServiceMapNodeView({ id: service, data }: NodeProps<ServiceMapNode>) {
  const { healths, row, isChosen, calls } = data;
  return (
    <Link
      to={withQueryParameter('service', isChosen ? undefined : service)}
      className="node"
      data-state={serviceHealthOf(data)}
      aria-current={isChosen || undefined}
    >
      <Handle type="target" position={Position.Left} isConnectable={false} />
      <Handle type="source" position={Position.Right} isConnectable={false} />
      <strong>{service}</strong>
      <span className="load">
        {row?.perS == null ? '–' : `${formatRate(row.perS)}/s`}
        {row?.p99Ms != null && ` · ${formatDuration(row.p99Ms)}`}
        {!!row?.errorsPerS && <b className="wrong"> · {formatErrorRate(row)}</b>}
      </span>
      <span className="dots">
        {healths.map(({ name, health }) => (
          <span key={name} title={`${name}: ${healthLabel(health)}`}>
            <HealthDot health={health} />
          </span>
        ))}
      </span>
      <span className="unseen">
        {readyOf(data)} of {healths.length} ready.{' '}
        {healths.flatMap(({ name, health }) =>
          health === 'ready' ? [] : `${name} is ${healthLabel(health)}. `,
        )}
        {calls.map((edge) => `Calls ${edge.service} at ${formatRate(edge.perS)} requests/s. `)}
      </span>
    </Link>
  );
}
