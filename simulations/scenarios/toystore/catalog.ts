import { InvalidationSource } from 'holdfast/cache';
import type { Host } from 'holdfast/host';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import type { Catalog, StockReservationResult } from '../../../systems/toystore/catalog/catalog.ts';
import type { Order } from '../../../systems/toystore/catalog/core/ledger.ts';
import type { StockedProduct } from '../../../systems/toystore/catalog/core/stock.ts';
import type { openCatalog } from '../../../systems/toystore/catalog/open.ts';
import type { ToystoreScenarioParameters } from './plan.ts';

export const catalogHostName = 'catalog';
export const catalogPort = 8101;

/** The delay before restarting the catalog after a fatal error, as a supervisor would. */
const restartMs = 500;

export type CatalogRequest =
  | { readonly kind: 'take'; readonly order: Order }
  | { readonly kind: 'release'; readonly request: number }
  | { readonly kind: 'look'; readonly name: string };

export type CatalogResponse =
  | (StockReservationResult & { readonly unitsTaken?: number })
  | { readonly kind: 'seen'; readonly holding: StockedProduct };

/** Requests and responses are datagrams, which can fail in more ways than HTTP. */
export interface CatalogRequestDatagram {
  readonly call: number;
  readonly question: CatalogRequest;
}

export interface CatalogResponseDatagram {
  readonly call: number;
  readonly answer: CatalogResponse;
}

/** The catalog service on a simulated host, without its HTTP layer. */
export class SimulatedCatalog {
  readonly machine: SimulatedHost;
  readonly #simulation: Simulation;
  readonly #plan: ToystoreScenarioParameters;
  readonly #open: typeof openCatalog;
  #catalog: Catalog | undefined;

  constructor(simulation: Simulation, plan: ToystoreScenarioParameters, open: typeof openCatalog) {
    this.#simulation = simulation;
    this.#plan = plan;
    this.#open = open;
    this.machine = simulation.host(catalogHostName);
    this.machine.boot((host) => this.#live(host));
  }

  /** The stock of each toy, or undefined while the catalog is not open. */
  get holdings(): readonly StockedProduct[] | undefined {
    let found: readonly StockedProduct[] | undefined;
    if (!this.machine.up || this.machine.paused) return undefined;
    this.#catalog?.read(
      ({ holdings }) => {
        found = holdings;
      },
      () => {},
    );
    return found;
  }

  #live(host: Host): void {
    this.#catalog = undefined;
    const { toys, restockMs } = this.#plan;
    const source = new InvalidationSource({
      host,
      address: `${catalogHostName}:${catalogPort}`,
      session: `catalog-${host.random.u32()}`,
    });
    host.network.listen(
      { host: '0.0.0.0', port: catalogPort },
      (connection) => source.accept(connection),
      () => {},
    );
    const options = {
      host,
      folder: '/data',
      products: () => toys,
      restockMs,
      segmentBytes: 32 * 1024,
      publish: (names: readonly string[], done: () => void) => source.publish(names, done),
      fatal: (message: string) => this.#end(message),
    };
    this.#open(options, (opened) => {
      if (!opened.ok) {
        this.#end(opened.message);
        return;
      }
      const { catalog } = opened;
      this.#catalog = catalog;
      this.#simulation.onMessage(catalogHostName, (message, from) => {
        const { call, question } = message as CatalogRequestDatagram;
        answer(catalog, question, (reply) => {
          this.#simulation.send(catalogHostName, from, {
            call,
            answer: reply,
          } satisfies CatalogResponseDatagram);
        });
      });
    });
  }

  /** Defers the crash, since crashing inside the host's own event would let the rest of that event run. */
  #end(why: string): void {
    this.#simulation.note(catalogHostName, 'ends', why);
    this.#simulation.after(0, () => this.machine.crash('process'));
    this.#simulation.after(restartMs, () => {
      if (!this.machine.up) this.machine.restart();
    });
  }
}

function answer(
  catalog: Catalog,
  question: CatalogRequest,
  reply: (answer: CatalogResponse) => void,
): void {
  switch (question.kind) {
    case 'take':
      catalog.take(question.order, (result, unitsTaken) => reply({ ...result, unitsTaken }));
      return;
    case 'release':
      catalog.release(question.request, reply);
      return;
    case 'look':
      catalog.read(
        (stock) => stock.of(question.name),
        (holding) => {
          if (holding !== undefined) reply({ kind: 'seen', holding });
        },
      );
  }
}
