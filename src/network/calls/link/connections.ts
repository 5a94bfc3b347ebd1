import { AsyncLocalStorage } from 'node:async_hooks';
import type { Host } from '../../../foundation/host/index.ts';
import { authorityOf } from '../../../foundation/std/index.ts';
import type { Link, LinkStream, Links, StreamHandlers } from '../../link/index.ts';
import { type Instance, isRegisteredInstance } from '../discovery.ts';
import type { ResponseHeaders } from '../http/response.ts';
import {
  callLinkPreface,
  forwardingSupportMetadata,
  linkMessageKinds,
  linkOfferHeader,
  linkSupportMetadata,
  prefacedLinkSupportMetadata,
  rpcLinkLimits,
} from './wire.ts';

/** How an instance wants its link to be dialled. */
type LinkOffer = 'plain' | 'prefaced';

export interface CallLinkConnection {
  readonly link: Link;
  readonly offer: LinkOffer;
  inFlight: number;
  isListed: boolean;
}

/**
 * A caller's links (persistent, multiplexed connections), one for each instance that supports them. Each link
 * is opened at its first call, and only after the registry or a response has offered it.
 */
export class LinkConnections {
  readonly #host: Host;
  readonly #clusterKey: string | undefined;
  readonly #connections = new Map<string, CallLinkConnection>();
  readonly #byInstance = new WeakMap<Instance, CallLinkConnection>();
  /** The fixed addresses whose responses have offered a link, until that link goes down. */
  readonly #offeredByResponse = new Set<string>();
  /** The addresses that are dialled with the preface. */
  readonly #prefaced = new Set<string>();
  readonly #draining = new WeakSet<Link>();
  readonly #outside = AsyncLocalStorage.snapshot();
  #links: Links | undefined;
  #loading: Promise<void> | undefined;

  constructor(host: Host, clusterKey: string | undefined) {
    this.#host = host;
    this.#clusterKey = clusterKey;
  }

  /** Returns the connection for one call, or undefined if that must use HTTP. Pair it with `release`. */
  acquire(instance: Instance): CallLinkConnection | undefined {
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

  release(connection: CallLinkConnection): void {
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

  /** Takes note of whether an HTTP response from a fixed address offers a link. */
  noteResponse(instance: Instance, status: number, headers: ResponseHeaders): void {
    if (isRegisteredInstance(instance) || instance.isHttps) return;

    const address = authorityOf(instance);
    if (headers[linkOfferHeader] === address) this.#offeredByResponse.add(address);
    // An error may come from a part of the instance that makes no offers, so it withdraws nothing.
    else if (status < 300) this.#withdrawOffer(address);
  }

  /** Closes the links to all instances that are not in `instances`, each after its calls in flight. */
  retain(instances: readonly Instance[]): void {
    const offers = new Map(instances.map((instance) => [authorityOf(instance), this.#offerOf(instance)]));
    for (const [address, connection] of this.#connections) {
      connection.isListed = offers.get(address) === connection.offer;
      if (connection.isListed || connection.inFlight > 0) continue;
      connection.link.close();
      this.#connections.delete(address);
      this.#prefaced.delete(address);
    }
  }

  async close(): Promise<void> {
    await this.#loading;
    const links = this.#links;
    if (links !== undefined) await new Promise<void>((resolve) => links.close(resolve));
  }

  #offerOf(instance: Instance): LinkOffer | undefined {
    const version = instance.metadata?.link;
    if (version === linkSupportMetadata.link) return 'plain';
    if (version === prefacedLinkSupportMetadata.link) return 'prefaced';

    const wasOffered =
      !isRegisteredInstance(instance) && this.#offeredByResponse.has(authorityOf(instance));
    return wasOffered ? 'prefaced' : undefined;
  }

  /** Another program may be at the address by now, so it is not dialled again until it makes an offer. */
  #withdrawOffer(address: string): void {
    const connection = this.#connections.get(address);
    if (!this.#offeredByResponse.delete(address) || connection === undefined) return;

    connection.isListed = false;
    this.#connections.delete(address);
    if (connection.inFlight === 0) connection.link.close();
  }

  #connect(instance: Instance): CallLinkConnection | undefined {
    const offer = this.#offerOf(instance);
    if (offer === undefined) return undefined;
    const links = this.#links;
    if (links === undefined) {
      this.#loading ??= this.#outside(() => this.#load());
      return undefined;
    }
    const address = authorityOf(instance);
    let connection = this.#connections.get(address);
    if (connection === undefined && this.#connections.size >= rpcLinkLimits.linksMax) return undefined;
    if (connection !== undefined && connection.offer !== offer && connection.inFlight > 0) return undefined;

    if (offer === 'prefaced') this.#prefaced.add(address);
    else this.#prefaced.delete(address);
    const link = this.#outside(() => links.connect(address));
    if (connection?.link !== link) connection = { link, offer, inFlight: 0, isListed: true };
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
      prefaceFor: (address) => (this.#prefaced.has(address) ? callLinkPreface : undefined),
      listener: {
        up: (link) => this.#draining.delete(link),
        down: (link) => this.#withdrawOffer(link.address),
        message: (link, kind) => kind === linkMessageKinds.goAway && this.#draining.add(link),
      },
    });
  }
}

/** @internal Whether a gateway may forward requests over the instance's link. */
export const takesForwarded = ({ metadata }: Instance): boolean =>
  metadata?.forward === forwardingSupportMetadata.forward;
