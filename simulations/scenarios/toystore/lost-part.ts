import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { memberOf } from '../log/group-replica.ts';
import type { SimulatedFrontEnd } from './front-end.ts';
import type { SimulatedOrderReplica } from './replica.ts';

const shopMs = 60_000;
/** The time after which no request of the run is still in flight. */
const quietMs = 15_000;

export interface StoreParts {
  readonly catalog: SimulatedHost;
  readonly replicas: readonly SimulatedOrderReplica[];
  readonly frontEnd: SimulatedFrontEnd;
  readonly toy: string;
}

/**
 * Ends a run by wiping the catalog, or every order replica. No design survives that, but the store must say
 * so once it sells again. Returns the problem if it does not.
 */
export function checkLossIsReported(simulation: Simulation, parts: StoreParts): string | undefined {
  const { catalog, replicas, frontEnd, toy } = parts;
  if (must(replicas[0], 'a replica').book.orders.length === 0) return undefined;

  const isCatalogLost = simulation.prng.chance(0.5);
  // The store compares totals, so a late reservation at the empty catalog could outweigh what was lost.
  simulation.runFor(quietMs);

  const members = replicas.map(memberOf);
  for (const replica of replicas) replica.configured = members;
  for (const machine of isCatalogLost ? [catalog] : replicas.map((replica) => replica.machine)) {
    machine.crash('power');
    machine.replaceDisk(undefined);
    machine.restart();
  }

  let purchases = 0;
  const buy = (): void => {
    const wish = { key: `after the loss ${++purchases}`, name: toy, quantity: 1 };
    frontEnd.order({ kind: 'order', wish }, () => simulation.after(500, buy));
  };
  buy();

  const isReported = (): boolean =>
    replicas.some(({ disagreement }) => {
      return disagreement !== undefined && (disagreement.kind === 'catalog-older') === isCatalogLost;
    });
  if (simulation.runUntil(isReported, shopMs)) return undefined;
  return `Not reported: ${isCatalogLost ? 'the catalog is' : 'the orders are'} lost`;
}
