import { InvalidationSource } from 'holdfast/cache';
import type { Host } from 'holdfast/host';
import type { Simulation } from 'holdfast/simulator';
import type { Catalog, StockReservationResult } from '../catalog.ts';
import { quantityLeft } from '../core/stock.ts';
import { openCatalog } from '../open.ts';
import { initialStock, type Purchase } from './books.ts';

export const simulatedCatalogHostName = 'catalog';
export const catalogPort = 7000;
const restartMs = 500;

/** A front end's request: a stock lookup or a purchase. */
export interface CatalogRequest {
  readonly id: number;
  readonly name: string;
  readonly purchase?: Purchase;
}

export interface CatalogReply {
  readonly id: number;
  readonly left?: number;
  readonly answer?: StockReservationResult;
}

/** The catalog on a simulated machine: the service without HTTP. */
export class SimulatedCatalog {
  /** Undefined until the current incarnation has replayed its journal. */
  catalog: Catalog | undefined;
  /** The number of damaged journal parts that were dropped. */
  damaged = 0;
  readonly #simulation: Simulation;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    simulation.host(simulatedCatalogHostName).boot((host) => this.#live(host));
  }

  #live(host: Host): void {
    this.catalog = undefined;
    const source = new InvalidationSource({
      host,
      address: `${simulatedCatalogHostName}:${catalogPort}`,
      session: `catalog-${host.random.u32()}`,
    });
    const listener = { host: simulatedCatalogHostName, port: catalogPort };
    host.network.listen(
      listener,
      (connection) => source.accept(connection),
      () => {},
    );
    const options = {
      host,
      folder: '/data',
      products: () =>
        Object.entries(initialStock).map(([name, quantity]) => ({ name, price: 15.99, quantity })),
      restockMs: Number.POSITIVE_INFINITY,
      publish: (names: readonly string[], done: () => void) => source.publish(names, done),
      fatal: () => this.#end(),
    };
    openCatalog(options, (opened) => {
      if (!opened.ok) {
        this.#simulation.note(simulatedCatalogHostName, 'not opened', opened.message);
        this.#end();
        return;
      }
      this.catalog = opened.catalog;
      this.damaged += opened.damage.length;
      this.#simulation.onMessage(simulatedCatalogHostName, (message, from) => {
        this.#answer(opened.catalog, message as CatalogRequest, (reply) => {
          this.#simulation.send(simulatedCatalogHostName, from, reply);
        });
      });
    });
  }

  #answer(
    catalog: Catalog,
    { id, name, purchase }: CatalogRequest,
    reply: (reply: CatalogReply) => void,
  ): void {
    if (purchase !== undefined) {
      catalog.take({ ...purchase, settledBelow: 0 }, (answer) => reply({ id, answer }));
      return;
    }
    catalog.read(
      (stock) => stock.of(name),
      (holding) => reply({ id, ...(holding === undefined ? {} : { left: quantityLeft(holding) }) }),
    );
  }

  /**
   * Crashes and restarts the process. The crash is deferred, because the rest of the current event would
   * otherwise still run after it.
   */
  #end(): void {
    const machine = this.#simulation.host(simulatedCatalogHostName);
    this.#simulation.after(0, () => machine.crash('process'));
    this.#simulation.after(restartMs, () => {
      if (!machine.up) machine.restart();
    });
  }
}
