import type { Edge, EdgeProps } from '@xyflow/react';
import { formatDuration, formatPercent, formatRate } from '../parts/format.ts';
import type { PositionedCallEdge } from './layout.ts';

export type ServiceMapEdge = Edge & { readonly data: { readonly placed: PositionedCallEdge } };

/** The horizontal length of an edge's curve. Its label sits on the level part that follows. */
const bend = 56;

const bendBy = (down: number, width = bend): string =>
  `c${width * 0.7} 0 ${width * 0.3} ${down} ${width} ${down}`;

/** An edge of the map. Its width shows the call rate, and its colour the error rate. */
export function ServiceMapEdgeView(props: EdgeProps<ServiceMapEdge>) {
  const { sourceX: fromX, sourceY: fromY, targetX: toX, targetY, data } = props;
  const { edge, lowerBy, below } = data.placed;
  const toY = targetY + lowerBy;
  const { perS, p99Ms, errorsPerS } = edge;
  const errorShare = perS === 0 ? 0 : errorsPerS / perS;
  const tone = perS === 0 ? 'idle' : errorShare > 0.1 ? 'bad' : errorShare > 0.005 ? 'poor' : 'well';
  const path =
    below === undefined
      ? `M${fromX} ${fromY}${bendBy(toY - fromY)}H${toX}`
      : `M${fromX} ${fromY}${bendBy(below.y - fromY)}H${below.untilX}${bendBy(toY - below.y, 32)}H${toX}`;
  return (
    <g className="edge" data-tone={tone}>
      <path d={path} strokeWidth={1 + 0.6 * Math.log10(1 + perS)} />
      <path className="tip" d={`M${toX - 6} ${toY - 4}l6 4l-6 4`} />
      {perS > 0 && (
        <text x={toX - 10} y={toY - 6} textAnchor="end">
          {formatRate(perS)}/s{p99Ms === null ? '' : ` · ${formatDuration(p99Ms)}`}
          {errorShare > 0 && <tspan className="wrong"> · {formatPercent(errorShare)}</tspan>}
        </text>
      )}
    </g>
  );
}
