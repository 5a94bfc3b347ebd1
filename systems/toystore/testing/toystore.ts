import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort, ServiceProcess, type ServiceResponse, until } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import { extract } from 'tar';
import type { Machine } from '../../../src/application/service/testing/index.ts';
import { CatalogProcess } from '../catalog/testing/catalog-process.ts';

export interface ToystoreOptions {
  /** The initial stock of each toy. The default is the catalog's own list. */
  readonly toys?: Readonly<Record<string, number>>;
  /** An archive of the data to start with: the folders `catalog` and `order-1` to `order-3`. */
  readonly archive?: string;
  /** Environment variables for every process. */
  readonly env?: Readonly<Record<string, string>>;
  /** One machine each for the order replicas, the catalog and the front end. By default all are local. */
  readonly machines?: readonly Machine[];
  /** The number of further order replicas, which are neither started nor members. */
  readonly spares?: number;
  /** The checkout whose programs run. By default it is this one. */
  readonly root?: string;
}

const ids = [1, 2, 3];

/** A whole toy store, each part a process: the catalog, three order replicas and a front end. */
export class ToystoreUnderTest {
  readonly catalog: CatalogProcess;
  /** The replicas in order of id, from 1. */
  readonly replicas: readonly ServiceProcess[];
  readonly frontEnd: ServiceProcess;
  readonly spares: readonly ServiceProcess[];
  readonly #folder: string;

  private constructor(
    catalog: CatalogProcess,
    replicas: readonly ServiceProcess[],
    frontEnd: ServiceProcess,
    folder: string,
  ) {
    this.catalog = catalog;
    this.replicas = replicas.slice(0, ids.length);
    this.spares = replicas.slice(ids.length);
    this.frontEnd = frontEnd;
    this.#folder = folder;
  }

  /** Resolves when the store accepts orders. */
  static async start({
    toys,
    archive,
    env = {},
    machines = [],
    spares = 0,
    root = '',
  }: ToystoreOptions = {}): Promise<ToystoreUnderTest> {
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-toystore-'));
    if (archive !== undefined) await extract({ file: archive, cwd: folder, maxDecompressionRatio: 10_000 });
    const [shelf, till] = machines.slice(ids.length);
    const catalog = await CatalogProcess.start({
      ...(toys === undefined ? {} : { toys }),
      env: archive === undefined ? env : { ...env, DATA_DIR: path.join(folder, 'catalog') },
      machine: shelf,
      root,
    });
    const mainOf = (part: string): string => path.join(root, 'systems/toystore', part, 'main.ts');
    const places: Record<string, string> = {
      CATALOG_HOST: catalog.host,
      CATALOG_PORT: String(catalog.port),
      ...env,
    };
    for (const [index, id] of ids.entries()) {
      const { ip, port } = machines[index] ?? { ip: '127.0.0.1', port: await freePort() };
      Object.assign(places, { [`ORDER_HOST_${id}`]: ip, [`ORDER_PORT_${id}`]: String(port) });
    }
    const replicas = ids.map((id, index) => {
      const port = Number(places[`ORDER_PORT_${id}`]);
      const own = { ...places, ORDER_ID: String(id), DATA_DIR: folder };
      return new ServiceProcess(mainOf('order'), {
        port,
        machine: machines[index],
        env: own,
      });
    });

    const sparePorts = await Promise.all(Array.from({ length: spares }, () => freePort()));
    if (spares > 0) {
      const spareAddresses = sparePorts.map((port) => `127.0.0.1:${port}`);
      places.ORDER_ADDRESSES = [...replicas.map(({ address }) => address), ...spareAddresses].join();
    }
    for (const port of sparePorts) {
      const own = { ...places, DATA_DIR: folder };
      replicas.push(new ServiceProcess(mainOf('order'), { port, env: own }));
    }

    const frontEnd = new ServiceProcess(mainOf('front-end'), {
      port: await freePort(),
      machine: till,
      env: places,
    });
    const store = new ToystoreUnderTest(catalog, replicas, frontEnd, folder);
    await Promise.all([...store.replicas, frontEnd].map((each) => each.start()));
    await until(async () => (await store.leader()) !== undefined, 'the order replicas have a leader');
    return store;
  }

  replica(id: number): ServiceProcess {
    return must([...this.replicas, ...this.spares][id - 1], `replica ${id}`);
  }

  /** Returns the leader according to most of the replicas that respond. */
  async leader(): Promise<ServiceProcess | undefined> {
    const told = await Promise.all(
      this.replicas.map((each) => each.ask('GET', '/leader').catch(() => undefined)),
    );
    const ids = told.map((each) => each?.body.leader_id).filter((id) => typeof id === 'number');
    const found = ids.find((id) => ids.filter((other) => other === id).length * 2 > this.replicas.length);
    return found === undefined ? undefined : this.replica(found);
  }

  /** Sends a request to the current leader, which on a busy machine may change at any moment. */
  async askLeader(
    method: string,
    target: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<ServiceResponse> {
    let answer: ServiceResponse | undefined;
    await until(async () => {
      for (const replica of this.replicas) {
        answer = await replica.ask(method, target, body, headers).catch(() => undefined);
        if (answer !== undefined && answer.status !== 421) return true;
      }
      return false;
    }, 'a replica leads');
    return must(answer, 'an answer');
  }

  order(
    name: string,
    quantity = 1,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<ServiceResponse> {
    return this.frontEnd.ask('POST', '/orders', { name, quantity }, headers);
  }

  /** Returns each replica's CSV export of the orders, once all replicas have every order. */
  async exports(): Promise<readonly string[]> {
    let texts: readonly string[] = [];
    await until(async () => {
      texts = await Promise.all(
        this.replicas.map((each) => each.ask('GET', '/orders.csv').then(({ text }) => text, String)),
      );
      return new Set(texts).size === 1 && texts[0]?.startsWith('number,') === true;
    }, 'all replicas have the same orders');
    return texts;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.replicas, ...this.spares, this.frontEnd].map((each) => each.kill()));
    await this.catalog.remove();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
