import { Cache, InvalidationFeed } from 'holdfast/cache';
import type { Host } from 'holdfast/host';
import type { Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { initialStock, type Purchase, type StockConsistencyChecker } from './books.ts';
import {
  type CatalogReply,
  type CatalogRequest,
  catalogPort,
  simulatedCatalogHostName,
} from './simulated-catalog.ts';

const lookEveryMs = 20;
const askEveryMs = 30;
const loadMsMax = 3_000;

/** One incarnation of a front end, which looks up toys through its cache and sends purchases. */
export class SimulatedFrontEnd {
  readonly cache: Cache<number>;
  readonly feed: InvalidationFeed;
  readonly #simulation: Simulation;
  readonly #host: Host;
  readonly #name: string;
  readonly #books: StockConsistencyChecker;
  readonly #asked = new Map<number, (reply: CatalogReply | undefined) => void>();

  constructor(simulation: Simulation, host: Host, name: string, books: StockConsistencyChecker) {
    this.#simulation = simulation;
    this.#host = host;
    this.#name = name;
    this.#books = books;
    this.cache = new Cache({ clock: host.clock, entriesMax: 3 });
    this.feed = new InvalidationFeed({
      host,
      address: `${name}:${catalogPort}`,
      source: `${simulatedCatalogHostName}:${catalogPort}`,
      session: `${name}-${host.random.u32()}`,
      cache: this.cache,
    });
    simulation.onMessage(name, (message) => {
      const reply = message as CatalogReply;
      this.#asked.get(reply.id)?.(reply);
    });
    this.#repeat(lookEveryMs, () => this.#look());
    this.#repeat(askEveryMs, () => this.#buy());
  }

  #look(): void {
    const names = Object.keys(initialStock);
    const name = must(names[this.#simulation.prng.below(names.length)], 'a toy');
    const most = this.#books.mostOf(name);
    const load = (done: Parameters<Parameters<Cache<number>['ask']>[1]>[0]): void => {
      this.#ask({ name }, (reply) => {
        done(
          reply?.left === undefined ? { ok: false, error: 'no answer' } : { ok: true, value: reply.left },
        );
      });
    };
    this.cache.ask(name, load, (loaded) => {
      if (loaded.ok) this.#books.found(this.#name, name, must(loaded.value, name), most);
    });
  }

  /** Sends any pending purchase, which other front ends may be sending too. */
  #buy(): void {
    const { open } = this.#books;
    const purchase: Purchase | undefined = open[this.#simulation.prng.below(open.length)];
    if (purchase === undefined) return;
    this.#ask({ name: purchase.name, purchase }, (reply) => {
      const answer = reply?.answer;
      if (answer === undefined || answer.kind === 'unwritten') return;
      this.#books.told(purchase, answer.kind);
    });
  }

  /** `done` receives undefined on a timeout. */
  #ask(question: Omit<CatalogRequest, 'id'>, done: (reply: CatalogReply | undefined) => void): void {
    const id = this.#host.random.u32();
    const end = (reply: CatalogReply | undefined): void => {
      timer.cancel();
      this.#asked.delete(id);
      done(reply);
    };
    const timer = this.#host.clock.setTimer(loadMsMax, () => end(undefined));
    this.#asked.set(id, end);
    this.#simulation.send(this.#name, simulatedCatalogHostName, { id, ...question });
  }

  #repeat(everyMs: number, act: () => void): void {
    this.#host.clock.setTimer(2 * everyMs * this.#simulation.prng.fraction(), () => {
      act();
      this.#repeat(everyMs, act);
    });
  }
}
