import { AsyncLocalStorage } from 'node:async_hooks';
import type { Host } from '../../../foundation/host/index.ts';
import { authorityOf, ignore } from '../../../foundation/std/index.ts';
import type { Link, LinkStream, Links, StreamHandlers } from '../../link/index.ts';
import { type Instance, isRegisteredInstance } from '../discovery.ts';
import { forwardingSupportMetadata, linkMessageKinds, linkSupportMetadata, rpcLinkLimits } from './wire.ts';

interface Connection {
  readonly link: Link;
  inFlight: number;
  isListed: boolean;
}

/**
 * A caller's links (persistent, multiplexed connections), one for each instance that supports them. Each link
 * is opened at its first call.
 */
export class LinkConnections {
  readonly #host: Host;
  readonly #clusterKey: string | undefined;
  readonly #connections = new Map<string, Connection>();
  readonly #byInstance = new WeakMap<Instance, Connection>();
  readonly #draining = new WeakSet<Link>();
  readonly #outside = AsyncLocalStorage.snapshot();
  #links: Links | undefined;
  #loading: Promise<void> | undefined;

  constructor(host: Host, clusterKey: string | undefined) {
    this.#host = host;
    this.#clusterKey = clusterKey;
  }

  /** Returns the connection for one call, or undefined if that must use HTTP. Pair it with `release`. */
  acquire(instance: Instance): Connection | undefined {
    let connection = this.#byInstance.get(instance);
    if (connection?.isListed !== true) connection = this.#connect(instance);
    if (connection === undefined) return undefined;
    const { link } = connection;
    if (link.peer === undefined || link.silent || this.#draining.has(link)) return undefined;
    // The link leads to another process that has taken over the address. HTTP is used instead, because its
    // requests name their target service, and a different service refuses them.
    if (isRegisteredInstance(instance) && link.peer.session !== instance.incarnation) return undefined;
    connection.inFlight += 1;
    return connection;
  }

  release(connection: Connection): void {
    connection.inFlight -= 1;
    if (connection.inFlight === 0 && !connection.isListed) connection.link.close();
  }

  /** Sends a whole HTTP request on a new stream. Returns undefined if it must use HTTP. */
  readonly forward = (
    instance: Instance,
    request: Uint8Array,
    handlers: Required<Omit<StreamHandlers, 'writable'>>,
  ): LinkStream | undefined => {
    const connection = this.acquire(instance);
    if (connection === undefined) return undefined;
    const stream = connection.link.openStream(linkMessageKinds.forward, request, {
      data: (bytes) => handlers.data(bytes),
      ended: () => handlers.ended(),
      closed: (reason) => {
        this.release(connection);
        handlers.closed(reason);
      },
    });
    if (stream === undefined) this.release(connection);
    stream?.end();
    return stream;
  };

  /** Closes the links to all instances that are not in `instances`, each after its calls in flight. */
  retain(instances: readonly Instance[]): void {
    const kept = new Set(instances.filter(offersLink).map(authorityOf));
    for (const [address, connection] of this.#connections) {
      connection.isListed = kept.has(address);
      if (connection.isListed || connection.inFlight > 0) continue;
      connection.link.close();
      this.#connections.delete(address);
    }
  }

  async close(): Promise<void> {
    await this.#loading;
    const links = this.#links;
    if (links !== undefined) await new Promise<void>((resolve) => links.close(resolve));
  }

  #connect(instance: Instance): Connection | undefined {
    if (!offersLink(instance)) return undefined;
    const links = this.#links;
    if (links === undefined) {
      this.#loading ??= this.#outside(() => this.#load());
      return undefined;
    }
    const address = authorityOf(instance);
    let connection = this.#connections.get(address);
    if (connection === undefined && this.#connections.size >= rpcLinkLimits.linksMax) return undefined;
    const link = this.#outside(() => links.connect(address));
    if (connection?.link !== link) connection = { link, inFlight: 0, isListed: true };
    connection.isListed = true;
    this.#connections.set(address, connection);
    this.#byInstance.set(instance, connection);
    return connection;
  }

  async #load(): Promise<void> {
    const { Links } = await import('../../link/index.ts');
    const session = Buffer.from(this.#host.random.bytes(8)).toString('hex');
    this.#links = new Links({
      host: this.#host,
      // No peer ever connects to a caller, so this placeholder address only has to be unique.
      address: `caller-${session}:1`,
      session,
      clusterKey: this.#clusterKey,
      limits: rpcLinkLimits,
      listener: {
        up: (link) => this.#draining.delete(link),
        down: ignore,
        message: (link, kind) => kind === linkMessageKinds.goAway && this.#draining.add(link),
      },
    });
  }
}

/** @internal Whether a gateway may forward requests over the instance's link. */
export const takesForwarded = ({ metadata }: Instance): boolean =>
  metadata?.forward === forwardingSupportMetadata.forward;

const offersLink = ({ metadata }: Instance): boolean => metadata?.link === linkSupportMetadata.link;
