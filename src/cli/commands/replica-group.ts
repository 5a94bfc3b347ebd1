import {
  type ReplicaStatusResponse,
  replicaMembersPath,
  replicaStatusPath,
} from '../../application/replicas/index.ts';
import type { Address } from '../../foundation/host/index.ts';
import { authorityOf, describeError, HoldfastError, readAddress } from '../../foundation/std/index.ts';
import { clusterTls, useMutualTlsFor } from '../../foundation/tls/index.ts';
import { requestJson } from '../../operations/control/index.ts';
import type { Change, ChangeResult } from '../../storage/replicated-log/index.ts';
import { type CommandInvocation, commandError } from '../invocation.ts';
import { findRunningCluster } from './cluster.ts';
import { checkServiceNames } from './service-names.ts';

const statusWaitMs = 3_000;
/** An addition ends only when the newcomer has copied the whole log. */
const changeWaitMs = 60_000;

/** A replica that responded, and where the command reached it. */
export interface ReachedReplica extends ReplicaStatusResponse {
  readonly place: Address;
}

/** How a command reaches the replicas of one log, whether they are ready or not. */
export class ReplicaGroup {
  readonly #places: readonly Address[];
  readonly #key: string;
  /** The instances of all services, among which to look if the target has no log. */
  readonly #placesByService: ReadonlyMap<string, readonly Address[]>;
  #failure = '';

  constructor(places: readonly Address[], key: string, placesByService = new Map<string, Address[]>()) {
    this.#placesByService = placesByService;
    this.#places = places;
    this.#key = key;
  }

  /** `target` is a service, or the `host:port` of one replica. */
  static async find(target: string, invocation: CommandInvocation): Promise<ReplicaGroup> {
    const place = readAddress(target);
    if (place !== undefined) {
      if (clusterTls()) useMutualTlsFor(() => true);
      return new ReplicaGroup([place], invocation.environment.CLUSTER_KEY ?? '');
    }

    const { processes, key } = await findRunningCluster(invocation);
    const rows = processes.filter(({ role }) => role === 'service');
    checkServiceNames([target], [...new Set(rows.map(({ service }) => service))]);
    const placesByService = new Map<string, Address[]>();
    for (const { service, host = '127.0.0.1', port } of rows) {
      placesByService.set(service, [...(placesByService.get(service) ?? []), { host, port }]);
    }
    return new ReplicaGroup(placesByService.get(target) ?? [], key, placesByService);
  }

  /** Asks the known replicas, and then the members that they name. Throws if none responds. */
  async survey(): Promise<ReachedReplica[]> {
    const reached = new Map<number, ReachedReplica>();
    const asked = new Set<string>();

    for (let places = this.#places; places.length > 0;) {
      for (const place of places) asked.add(authorityOf(place));
      const replicas = (await Promise.all(places.map((place) => this.#ask(place)))).flat();
      for (const replica of replicas) reached.set(replica.id, replica);

      const missing = replicas.flatMap(({ members }) => members).filter(({ id }) => !reached.has(id));
      places = missing
        .flatMap(({ address }) => readAddress(address) ?? [])
        .filter((place) => !asked.has(authorityOf(place)));
    }

    if (reached.size === 0) throw commandError(await this.#describeSilence());
    return [...reached.values()];
  }

  /** Resolves to `unknown` if the leader does not respond. */
  async change({ place }: ReachedReplica, body: Change): Promise<ChangeResult> {
    const request = { ...place, key: this.#key, path: replicaMembersPath, body, waitMs: changeWaitMs };
    try {
      return await requestJson<ChangeResult>(request);
    } catch (error) {
      return error instanceof HoldfastError ? { kind: 'refused', why: error.message } : { kind: 'unknown' };
    }
  }

  /** Says why no replica responded, and names the services that do have a log. */
  async #describeSilence(): Promise<string> {
    const what = `No replica of a log responds. ${this.#failure}`;
    const others = [...this.#placesByService].filter(([, places]) => places !== this.#places);
    const commands = await Promise.all(
      others.map(async ([service, places]) => {
        const replicas = (await Promise.all(places.map((place) => this.#ask(place)))).flat();
        return replicas.length === 0 ? [] : [`members ${service}`];
      }),
    );

    const advice = commands.flat().join(' or ');
    return advice === '' ? what : `${what}\nFor a service that has a log, use: ${advice}`;
  }

  async #ask(place: Address): Promise<ReachedReplica[]> {
    try {
      const request = { ...place, key: this.#key, path: replicaStatusPath, waitMs: statusWaitMs };
      const status = await requestJson<ReplicaStatusResponse>(request);
      if (Array.isArray(status.members)) return [{ ...status, place }];
      this.#failure = `${authorityOf(place)} has no replicated log.`;
    } catch (error) {
      this.#failure = `${authorityOf(place)}: ${describeError(error)}`;
    }
    return [];
  }
}
