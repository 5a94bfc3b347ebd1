import type { Host, Timer } from '../../../foundation/host/index.ts';
import type { Simulation } from '../../../verification/simulator/index.ts';
import { Cache, type FeedEvent, InvalidationFeed, type Load } from '../index.ts';
import type { StaleReadChecker } from './ledger.ts';
import {
  type CacheOriginRequest,
  type CacheOriginResponse,
  cacheOriginHostName,
  cacheOriginPort,
} from './origin.ts';

const loadMsMax = 2_000;

/** One incarnation of a process that reads the origin's values through a cache. */
export class SimulatedCacheReader {
  readonly cache: Cache<number>;
  readonly feed: InvalidationFeed;
  readonly host: Host;
  readonly name: string;
  readonly events: FeedEvent[] = [];
  readonly #simulation: Simulation;

  readonly #ledger: StaleReadChecker;
  readonly #asked = new Map<
    number,
    { readonly timer: Timer; readonly take: (answer: CacheOriginResponse) => void }
  >();

  constructor(simulation: Simulation, host: Host, name: string, ledger: StaleReadChecker) {
    this.#simulation = simulation;
    this.host = host;
    this.name = name;
    this.#ledger = ledger;
    this.cache = new Cache({ clock: host.clock, entriesMax: 4 });
    this.feed = new InvalidationFeed({
      host,
      address: `${name}:${cacheOriginPort}`,
      source: `${cacheOriginHostName}:${cacheOriginPort}`,
      session: `${name}-${host.random.u32()}`,
      clusterKey: 'the key',
      cache: this.cache,
      observe: (event) => this.events.push(event),
    });
    simulation.onMessage(name, (message) => {
      const answer = message as CacheOriginResponse;
      this.#asked.get(answer.id)?.take(answer);
    });
  }

  /** `done` gets the value, 0 if there is none, or undefined if the origin did not respond. */
  read(key: string, done: (value: number | undefined) => void = () => {}): void {
    const floor = this.#ledger.acknowledged(key);
    this.cache.ask(key, this.#load(key), (loaded) => {
      if (loaded.ok) this.#ledger.check(this.name, key, loaded.value ?? 0, floor);
      done(loaded.ok ? (loaded.value ?? 0) : undefined);
    });
  }

  #load(key: string): Load<number> {
    return (done) => {
      // The id is random, because responses to an earlier incarnation may still be in flight.
      const id = this.host.random.u32();
      const timer = this.host.clock.setTimer(loadMsMax, () => {
        this.#asked.delete(id);
        done({ ok: false, error: new Error('The origin does not answer.') });
      });
      const take = ({ value }: CacheOriginResponse): void => {
        timer.cancel();
        this.#asked.delete(id);
        done({ ok: true, value });
      };
      this.#asked.set(id, { timer, take });
      this.#simulation.send(this.name, cacheOriginHostName, { id, key } satisfies CacheOriginRequest);
    };
  }
}
