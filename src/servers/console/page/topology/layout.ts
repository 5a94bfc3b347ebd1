import { serviceNamesOf } from '../../core/services.ts';
import type { InstanceRow, ServiceCallTrafficRow } from '../../wire.ts';

/** The positions on the map, in pixels. Callers are to the left of the services they call. */
export interface ServiceMapLayout {
  readonly nodes: readonly PositionedServiceNode[];
  readonly edges: readonly PositionedCallEdge[];
  readonly width: number;
  readonly height: number;
}

export interface PositionedServiceNode {
  readonly service: string;
  readonly instances: readonly InstanceRow[];
  readonly x: number;
  readonly y: number;
  readonly height: number;
}

export interface PositionedCallEdge {
  readonly edge: ServiceCallTrafficRow;
  /** The vertical offset of this edge's end. Each edge has its own, so that labels do not overlap. */
  readonly lowerBy: number;
  /** Set for an edge that skips a column: it runs at `y`, below that column's nodes, until `untilX`. */
  readonly below?: { readonly y: number; readonly untilX: number } | undefined;
}

export const serviceNodeWidthPx = 196;
export const instanceDotsPerRow = 12;
const portStep = 22;
const rowGap = 18;
const gapMax = 240;
const gapMin = 118;

/**
 * Services that are connected by calls, not counting the gateway, share a horizontal band. Within it, each is
 * one column to the right of its rightmost caller.
 */
export function layOutServiceMap(
  instances: readonly InstanceRow[],
  edges: readonly ServiceCallTrafficRow[],
  width: number,
): ServiceMapLayout {
  const services = serviceNamesOf(instances);
  const known = edges.filter(
    ({ caller, service }) => caller !== service && services.includes(caller) && services.includes(service),
  );
  const columns = columnsOf(services, known);
  const last = Math.max(1, ...columns.values());
  const gap = Math.max(gapMin, Math.min(gapMax, (width - (last + 1) * serviceNodeWidthPx) / last));
  const bottoms = new Map<number, number>();
  const placed = new Map<string, PositionedServiceNode>();
  let height = 0;
  for (const band of bandsOf(services, known)) {
    const top = height;
    bottoms.clear();
    for (const service of band) {
      const own = instances.filter((each) => each.service === service);
      const ports = known.filter((edge) => edge.service === service).length;
      const column = columns.get(service) ?? 0;
      const y = bottoms.get(column) ?? top;
      const dotRows = Math.ceil(own.length / instanceDotsPerRow);
      const node = {
        service,
        instances: own,
        x: column * (serviceNodeWidthPx + gap),
        y,
        height: Math.max(52 + dotRows * 16, 14 + ports * portStep),
      };
      placed.set(service, node);
      bottoms.set(column, y + node.height + rowGap);
    }
    height = Math.max(height, ...bottoms.values());
  }
  return {
    nodes: [...placed.values()],
    edges: known.flatMap((edge) => placeEdge(edge, known, placed, gap)),
    width: last * (serviceNodeWidthPx + gap) + serviceNodeWidthPx,
    height,
  };
}

function placeEdge(
  edge: ServiceCallTrafficRow,
  edges: readonly ServiceCallTrafficRow[],
  nodes: ReadonlyMap<string, PositionedServiceNode>,
  gap: number,
): PositionedCallEdge[] {
  const from = nodes.get(edge.caller);
  const to = nodes.get(edge.service);
  if (from === undefined || to === undefined) return [];
  const port = edges.filter(({ service }) => service === edge.service).indexOf(edge);
  const passes = to.x - from.x - serviceNodeWidthPx > gap + 1;
  const below = passes ? { y: to.y + to.height + rowGap / 2, untilX: to.x - gap } : undefined;
  return [{ edge, lowerBy: port * portStep, below }];
}

/** A service's column is the longest path from a service without callers. Cycles are cut where they close. */
function columnsOf(
  services: readonly string[],
  edges: readonly ServiceCallTrafficRow[],
): Map<string, number> {
  const columns = new Map<string, number>();
  const visit = (service: string, path: readonly string[]): number => {
    const known = columns.get(service);
    if (known !== undefined) return known;
    const callers = edges.filter((edge) => edge.service === service && !path.includes(edge.caller));
    const before = callers.map(({ caller }) => visit(caller, [...path, service]));
    const column = Math.max(-1, ...before) + 1;
    // A service without callers goes into the same column as the services that the gateway calls.
    const placed =
      callers.length === 0 && service !== 'gateway' && services.includes('gateway') ? 1 : column;
    columns.set(service, placed);
    return placed;
  };
  for (const service of services) visit(service, []);
  return columns;
}

function bandsOf(services: readonly string[], edges: readonly ServiceCallTrafficRow[]): string[][] {
  const bands: string[][] = [];
  for (const service of services) {
    const others = edges.flatMap(({ caller, service: called }) =>
      caller === 'gateway' ? [] : caller === service ? called : called === service ? caller : [],
    );
    const mine = bands.filter((band) => band.some((each) => others.includes(each)));
    const band = [...mine.flat(), service];
    bands.splice(0, bands.length, ...bands.filter((each) => !mine.includes(each)), band);
  }
  // The gateway calls services in every horizontal band of the map, and is placed next to the first band.
  const gateway = bands.findIndex((band) => band.includes('gateway'));
  const [alone] = gateway < 0 ? [] : bands.splice(gateway, 1);
  if (alone !== undefined) bands[0] = [...alone, ...(bands[0] ?? [])];
  return bands;
}
