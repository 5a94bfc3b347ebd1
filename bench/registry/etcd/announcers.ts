import { type RegistryBenchInstance, runRegistryBenchInstances } from '../announcing.ts';
import { SocketTrafficCounter } from '../traffic.ts';
import { instanceStateAtVersion, registrationAtVersion, registryBenchServiceName } from '../versions.ts';
import {
  decodeGrantedLeaseId,
  EtcdClient,
  encodeEtcdPutRequest,
  encodeLeaseGrantRequest,
  encodeLeaseIdRequest,
} from './wire.ts';

const [address = ''] = process.argv.slice(2);
const traffic = new SocketTrafficCounter();
/**
 * The same lease duration as Holdfast's registry uses. It is renewed after a third of that time, as in etcd's
 * own client.
 */
const leaseS = 6;

/**
 * An instance registered in etcd: a lease, a key attached to it, and one stream that keeps the lease alive.
 */
class EtcdAnnouncer implements RegistryBenchInstance {
  readonly #index: number;
  readonly #client = new EtcdClient(address);
  readonly #keepAlive = this.#client.stream('keepAlive', () => {
    traffic.requests += 1;
  });
  #lease = 0n;
  /** etcd is never restarted in this benchmark. */
  readonly listedUs = 0;
  #renewing: NodeJS.Timeout | undefined;

  constructor(index: number) {
    this.#index = index;
  }

  async start(version: number): Promise<void> {
    this.#lease = decodeGrantedLeaseId(await this.#client.ask('grant', encodeLeaseGrantRequest(leaseS)));
    traffic.requests += 1;
    await this.#put(version);
    this.#renewing = setInterval(
      () => this.#keepAlive(encodeLeaseIdRequest(this.#lease)),
      (leaseS * 1_000) / 3,
    );
  }

  change(version: number): void {
    const moment = instanceStateAtVersion(version);
    if (moment === 'starting') void this.start(version);
    else if (moment === 'gone') void this.#leave();
    else void this.#put(version);
  }

  async #put(version: number): Promise<void> {
    const { id, ...described } = registrationAtVersion(version, this.#index, `life-of-${this.#lease}`);
    const request = encodeEtcdPutRequest(
      `/${registryBenchServiceName}/${id}`,
      JSON.stringify(described),
      this.#lease,
    );
    await this.#client.ask('put', request);
    traffic.requests += 1;
  }

  async #leave(): Promise<void> {
    clearInterval(this.#renewing);
    await this.#client.ask('revoke', encodeLeaseIdRequest(this.#lease));
    traffic.requests += 1;
  }
}

runRegistryBenchInstances(traffic, (index) => new EtcdAnnouncer(index));
