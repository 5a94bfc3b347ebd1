import { Controls, MiniMap, ReactFlow, type Viewport } from '@xyflow/react';
import { type FocusEvent, useEffect, useEffectEvent, useMemo, useState } from 'react';
import { isPlatformServer } from '../../core/services.ts';
import { limits } from '../limits.ts';
import type { ConsoleSnapshot } from '../live/past.ts';
import { instanceHealthOf } from '../parts/health.tsx';
import { type ElementSize, useElementSize } from '../parts/size.ts';
import { type ServiceMapEdge, ServiceMapEdgeView } from './call-edge.tsx';
import { layOutServiceMap, serviceNodeWidthPx } from './layout.ts';
import { type ServiceMapNode, ServiceMapNodeView, serviceHealthOf } from './service-node.tsx';

const nodeTypes = { service: ServiceMapNodeView };
const edgeTypes = { call: ServiceMapEdgeView };
const colours = { well: 'var(--second)', hurt: 'var(--poor)', gone: 'var(--bad)' };
const colourOf = ({ data }: ServiceMapNode): string => colours[serviceHealthOf(data)];

/** Space for the outline of a node at the edge of the map. */
const margin = 4;

/** Disables React Flow's editing features, so that a node acts only as a link. */
const readOnly = {
  nodesDraggable: false,
  nodesConnectable: false,
  nodesFocusable: false,
  edgesFocusable: false,
  elementsSelectable: false,
  disableKeyboardA11y: true,
  zoomOnDoubleClick: false,
  deleteKeyCode: null,
  panActivationKeyCode: null,
};

interface ServiceMapProps {
  readonly shown: ConsoleSnapshot;
  readonly chosen: string | undefined;
}

/** The service map. It fits its container, as far as it stays legible, until the user moves it. */
export function ServiceMap({ shown, chosen }: ServiceMapProps) {
  const [box, room] = useElementSize<HTMLDivElement>();
  const [moved, setMoved] = useState<Viewport>();
  const { nodes, edges, fittingZoom } = useMemo(() => graphOf(shown, chosen, room), [shown, chosen, room]);
  const nodeOf = (service: string | undefined) => nodes.find(({ id }) => id === service);
  const fitted = { x: margin, y: margin, zoom: Math.max(limits.legibleZoomMin, fittingZoom) };
  const viewport = moved ?? showing(nodeOf(chosen), fitted, room);
  const isLarger = viewport.zoom > fittingZoom;
  // Keeps the selected service in view when its instance panel shrinks the map.
  const keepChosen = useEffectEvent((within: ElementSize) =>
    setMoved(moved && showing(nodeOf(chosen), moved, within)),
  );
  useEffect(() => keepChosen(room), [room]);
  // Keeps the focused node in view during keyboard navigation.
  const reveal = ({ target }: FocusEvent): void => {
    const next = showing(nodeOf(target.parentElement?.dataset.id), viewport, room);
    if (next !== viewport && target.matches(':focus-visible')) setMoved(next);
  };
  return (
    <div className="map" ref={box}>
      <ReactFlow
        {...readOnly}
        aria-label="Service map"
        nodes={nodes}
        edges={edges}
        nodeTypes={nodeTypes}
        edgeTypes={edgeTypes}
        viewport={viewport}
        onViewportChange={setMoved}
        onFocus={reveal}
        minZoom={fittingZoom / 2}
        zoomOnScroll={false}
        // If the map fits, the wheel scrolls the page instead.
        panOnScroll={isLarger}
        preventScrolling={isLarger}
      >
        <Controls showInteractive={false} orientation="horizontal" fitViewOptions={{ maxZoom: 1 }} />
        {isLarger && <MiniMap pannable position="top-right" nodeColor={colourOf} />}
      </ReactFlow>
    </div>
  );
}

function graphOf({ tables, atMs }: ConsoleSnapshot, chosen: string | undefined, room: ElementSize) {
  const width = room.width - 2 * margin;
  const height = room.height - 2 * margin;
  const calls = Object.values(tables.edges);
  const callsBy = Map.groupBy(calls, ({ caller }) => caller);
  const rows = Object.values(tables.instances).filter((row) => !isPlatformServer(row));
  const layout = layOutServiceMap(rows, calls, width);
  // Nodes are sorted so that the tab order is the reading order.
  const nodes = layout.nodes
    .toSorted((a, b) => a.y - b.y || a.x - b.x)
    .map(({ service, instances, x, y, height }): ServiceMapNode => {
      const size = { width: serviceNodeWidthPx, height };
      const data = {
        healths: instances.map((row) => ({ name: row.instance, health: instanceHealthOf(row, atMs) })),
        row: tables.services[service],
        isChosen: service === chosen,
        calls: callsBy.get(service) ?? [],
      };
      // Without `measured`, React Flow would measure every node again each second, and its edges would
      // disappear meanwhile.
      return { id: service, type: 'service', position: { x, y }, ...size, measured: size, data };
    });
  const edges = layout.edges.map((placed): ServiceMapEdge => {
    const { caller: source, service: target } = placed.edge;
    return { id: `${source}>${target}`, type: 'call', source, target, data: { placed } };
  });
  const isMeasured = width > 0;
  const fittingZoom = isMeasured ? Math.min(1, width / layout.width, height / layout.height) : 1;
  return { nodes, edges, fittingZoom };
}

/** Returns the viewport, moved just enough to contain the node. */
function showing(node: ServiceMapNode | undefined, viewport: Viewport, room: ElementSize): Viewport {
  if (node === undefined) return viewport;
  const { zoom } = viewport;
  const along = (axis: 'x' | 'y', side: keyof ElementSize): number => {
    const [start, length = 0] = [node.position[axis], node[side]];
    return Math.max(
      margin - start * zoom,
      Math.min(viewport[axis], room[side] - margin - (start + length) * zoom),
    );
  };
  const x = along('x', 'width');
  const y = along('y', 'height');
  return x === viewport.x && y === viewport.y ? viewport : { x, y, zoom };
}
