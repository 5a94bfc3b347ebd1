import { expect, it } from 'vitest';
import { must } from '../../../../foundation/std/index.ts';
import type { InstanceRow, ServiceCallTrafficRow } from '../../wire.ts';
import { layOutServiceMap, serviceNodeWidthPx } from './layout.ts';

const instances = (...services: string[]) =>
  services.map((service) => ({ service, instance: `${service}-1` }) as InstanceRow);
const edges = (...pairs: string[]) =>
  pairs.map((pair) => {
    const [caller, service] = pair.split('>');
    return { caller, service } as ServiceCallTrafficRow;
  });

/** Returns the column and vertical position of each service. */
function places(services: readonly string[], pairs: readonly string[]) {
  const { nodes } = layOutServiceMap(instances(...services), edges(...pairs), 1_200);
  const xs = [...new Set(nodes.map(({ x }) => x))].toSorted((a, b) => a - b);
  return Object.fromEntries(nodes.map(({ service, x, y }) => [service, [xs.indexOf(x), y]]));
}

it('places each service to the right of its callers, and related services in one row', () => {
  const at = places(
    ['catalog', 'order', 'shop', 'chat', 'gateway'],
    ['gateway>shop', 'gateway>chat', 'shop>order', 'shop>catalog', 'order>catalog'],
  );
  expect([at.gateway, at.shop, at.order, at.catalog]).toEqual([
    [0, 0],
    [1, 0],
    [2, 0],
    [3, 0],
  ]);
  expect(at.chat?.[0]).toBe(1);
  expect(at.chat?.[1]).toBeGreaterThan(0);
});

it('lays out cyclic calls, and ignores edges to unknown services', () => {
  const at = places(['a', 'b', 'c'], ['a>b', 'b>c', 'c>a', 'a>elsewhere', 'b>b']);
  expect(Object.keys(at).toSorted()).toEqual(['a', 'b', 'c']);
});

it("routes an edge that skips a column below that column's nodes", () => {
  const { nodes, edges: placed } = layOutServiceMap(
    instances('a', 'b', 'c'),
    edges('a>b', 'b>c', 'a>c'),
    1_200,
  );
  const [, , past] = placed;
  const { x, y, height } = must(nodes[1], 'what stands between');
  expect(past?.below?.y).toBeGreaterThan(y + height);
  expect(past?.below?.untilX).toBe(x + serviceNodeWidthPx);
  expect(placed.filter(({ below }) => below !== undefined)).toHaveLength(1);
});

it('lays out 200 services with exponentially many call paths', () => {
  // Twenty layers of ten services, each calling all of the next layer. They are listed in reverse.
  const layers = Array.from({ length: 20 }, (_, layer) =>
    Array.from({ length: 10 }, (_, index) => `s${layer}-${index}`),
  );
  const pairs = layers.flatMap((callers, layer) =>
    callers.flatMap((caller) => (layers[layer + 1] ?? []).map((service) => `${caller}>${service}`)),
  );
  const at = places(layers.flat().toReversed(), pairs);
  expect(layers.map(([first = '']) => at[first]?.[0])).toEqual([...layers.keys()]);
});
