import { channel } from 'node:diagnostics_channel';
import { nodeHost } from 'holdfast/host/node';
import { type Announcement, createRegistryClient, newIncarnation } from 'holdfast/registry';
import { type RegistryBenchInstance, runRegistryBenchInstances } from '../announcing.ts';
import { nowUs } from '../messages.ts';
import { SocketTrafficCounter } from '../traffic.ts';
import { instanceStateAtVersion, registrationAtVersion, registryBenchServiceName } from '../versions.ts';

const [address = '', key] = process.argv.slice(2);
const host = nodeHost({ faultsAllowed: false });
const traffic = new SocketTrafficCounter();
channel('undici:request:headers').subscribe(() => {
  traffic.requests += 1;
});

class HoldfastAnnouncer implements RegistryBenchInstance {
  readonly #index: number;
  readonly #listed = Promise.withResolvers<void>();
  readonly #client = createRegistryClient({
    host,
    registries: [address],
    key,
    observe: ({ type }) => {
      if (type === 'announce-failed') this.listedUs = undefined;
      if (type !== 'registered') return;
      this.listedUs ??= nowUs();
      this.#listed.resolve();
    },
  });
  #announcement: Announcement | undefined;
  listedUs: number | undefined = 0;

  constructor(index: number) {
    this.#index = index;
  }

  start(version: number): Promise<void> {
    const instance = registrationAtVersion(version, this.#index, newIncarnation(host));
    this.#announcement = this.#client.announce(instance, registryBenchServiceName);
    return this.#listed.promise;
  }

  change(version: number): void {
    const moment = instanceStateAtVersion(version);
    if (moment === 'starting') void this.start(version);
    else if (moment === 'gone') this.#announcement?.withdraw((confirmed) => this.#gone(confirmed));
    else this.#announcement?.setState(moment);
  }

  /**
   * A deregistration that the registry did not confirm is lost, so the instance counts as unlisted until its
   * next incarnation registers.
   */
  #gone(confirmed: boolean): void {
    if (!confirmed) this.listedUs = undefined;
  }
}

runRegistryBenchInstances(traffic, (index) => new HoldfastAnnouncer(index));
