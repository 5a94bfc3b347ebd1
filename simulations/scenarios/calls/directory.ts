import type { Discovery, DiscoveryView, Instance } from 'holdfast/calls';
import type { Prng } from 'holdfast/std';
import { pickRandomItem } from './plan.ts';

export const simulatedUpstreamName = 'a';
export const simulatedUpstreamPort = 80;

/** A port without a listener, for an instance that is listed but refuses connections. */
const deafPort = 81;

/**
 * The registry's list as the caller sees it. Instances join, leave, drain, restart, move and change weight.
 */
export class SimulatedInstanceDiscovery implements Discovery {
  readonly #names: readonly string[];
  readonly #incarnations = new Map<string, number>();
  #listener: ((view: DiscoveryView) => void) | undefined;
  #view: DiscoveryView = { status: 'asking' };

  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** Supports only one watcher: the caller's latest incarnation. */
  watch(_service: string, listener: (view: DiscoveryView) => void): () => void {
    this.#listener = listener;
    listener(this.#view);
    return () => {};
  }

  /** Makes a random change to the list. */
  change(prng: Prng): void {
    const instances: Instance[] = [];
    for (const id of this.#names) {
      if (prng.chance(0.1)) this.#incarnations.set(id, (this.#incarnations.get(id) ?? 0) + 1);
      if (prng.chance(0.12)) continue;
      const state = pickRandomItem(prng, [
        'ready',
        'ready',
        'ready',
        'ready',
        'ready',
        'draining',
        'starting',
      ] as const);
      const instance = this.#instance(
        id,
        state,
        pickRandomItem(prng, [1, 1, 1, 1, 0.5, 2, 0]),
        zoneBy(prng),
      );
      instances.push(prng.chance(0.1) ? { ...instance, port: deafPort } : instance);
    }
    this.#publish({ status: 'known', instances });
  }

  /** Lists all instances permanently. */
  settle(prng: Prng): void {
    const instances = this.#names.map((id) => {
      return this.#instance(id, 'ready', pickRandomItem(prng, [1, 1, 1, 0.5, 2]), zoneBy(prng));
    });
    this.#publish({ status: 'known', instances });
  }

  /** Lists all instances with identical settings. */
  list(): void {
    const instances = this.#names.map((id) => this.#instance(id, 'ready', 1, 'z1'));
    this.#publish({ status: 'known', instances });
  }

  #publish(view: DiscoveryView): void {
    this.#view = view;
    this.#listener?.(view);
  }

  #instance(id: string, state: Instance['state'], weight: number, zone: string): Instance {
    const incarnation = `i${this.#incarnations.get(id) ?? 0}`;
    return { id, incarnation, host: id, port: simulatedUpstreamPort, state, weight, zone };
  }
}

const zoneBy = (prng: Prng): string => (prng.chance(0.6) ? 'z1' : 'z2');
