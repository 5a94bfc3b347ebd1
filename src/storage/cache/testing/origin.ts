import type { Host } from '../../../foundation/host/index.ts';
import type { Simulation } from '../../../verification/simulator/index.ts';
import { InvalidationSource, type SourceEvent } from '../index.ts';
import type { StaleReadChecker } from './ledger.ts';

export const cacheOriginHostName = 'origin';
export const cacheOriginPort = 7000;

/** A request for the value of a key, and its response. */
export interface CacheOriginRequest {
  readonly id: number;
  readonly key: string;
}

export interface CacheOriginResponse {
  readonly id: number;
  readonly value: number | undefined;
}

/** One incarnation of the process that owns the values. */
export class SimulatedCacheOrigin {
  readonly source: InvalidationSource;
  readonly events: SourceEvent[] = [];
  readonly #ledger: StaleReadChecker;

  constructor(simulation: Simulation, host: Host, ledger: StaleReadChecker) {
    this.#ledger = ledger;
    this.source = new InvalidationSource({
      host,
      address: `${cacheOriginHostName}:${cacheOriginPort}`,
      session: `origin-${host.random.u32()}`,
      clusterKey: 'the key',
      observe: (event) => this.events.push(event),
    });
    host.network.listen(
      { host: cacheOriginHostName, port: cacheOriginPort },
      (connection) => this.source.accept(connection),
      (outcome) => {
        if (!outcome.ok) throw new Error(outcome.failure.message);
      },
    );
    simulation.onMessage(cacheOriginHostName, (message, from) => {
      const { id, key } = message as CacheOriginRequest;
      simulation.send(cacheOriginHostName, from, {
        id,
        value: ledger.written(key),
      } satisfies CacheOriginResponse);
    });
  }

  /** Writes the next value. Calls `done` when the write may be acknowledged. */
  write(key: string, done: () => void = () => {}): void {
    const value = this.#ledger.write(key);
    this.source.publish([key], () => {
      this.#ledger.acknowledge(key, value);
      done();
    });
  }
}
