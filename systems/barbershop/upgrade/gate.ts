import { HoldfastError } from 'holdfast';
import type { Discovery, DiscoveryView, Instance } from 'holdfast/calls';

/**
 * The capabilities that the authen and chat services advertise in the registry since the release in which
 * they began to respect the locks of prepared transactions and to publish events.
 */
export const rollingUpgradeCapabilities = { capabilities: 'locks,events' };

/**
 * Detects an instance of the previous release, which registers no metadata. Manually registered instances get
 * metadata from the registry, and those with a fixed address have no registration, so neither counts as old.
 */
const isOld = ({ metadata, incarnation }: Instance): boolean =>
  metadata === undefined && incarnation !== 'fixed';

/**
 * Blocks transactions and the ETL during a rolling upgrade. An old instance would serve a user whom a
 * prepared deletion has locked, and its writes would never reach the warehouse. It stays in the registry
 * until it has finished its last request, or until its lease ends.
 */
export class RollingUpgradeGate {
  readonly #views = new Map<string, DiscoveryView>();
  readonly #stops: readonly (() => void)[];
  readonly #known: Promise<unknown>;

  constructor(discovery: Discovery) {
    const watches = ['authen', 'chat'].map((service) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      const stop = discovery.watch(service, (view) => {
        this.#views.set(service, view);
        if (view.status !== 'asking') resolve();
      });
      return { promise, stop };
    });
    this.#stops = watches.map(({ stop }) => stop);
    this.#known = Promise.all(watches.map(({ promise }) => promise));
  }

  /** Rejects with `unavailable` while an old instance runs. `what` is the subject of the message. */
  async require(what: string): Promise<void> {
    await this.#known;
    const old = [...this.#views.values()].flatMap((view) =>
      view.status === 'known' ? view.instances.filter(isOld).map(({ id }) => id) : [],
    );
    if (old.length === 0) return;
    const text = `${what} is unavailable until these instances are upgraded: ${old.sort().join(', ')}.`;
    throw new HoldfastError('unavailable', text, { retryAfterMs: 5_000 });
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }
}
