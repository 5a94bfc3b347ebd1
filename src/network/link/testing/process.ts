import type { Accept, Host, Listener } from '../../../foundation/host/index.ts';
import { must } from '../../../foundation/std/index.ts';
import {
  type Link,
  type LinkEvent,
  type LinkLimits,
  type LinkListener,
  Links,
  type LinksOptions,
} from '../index.ts';
import { protocolSniffingAcceptor } from './sniffing-port.ts';

export type TestHost = Pick<Host, 'clock' | 'random' | 'network' | 'faults'>;

export interface LinkTestPeerOptions {
  readonly host: TestHost;
  /** Where the host listens and is dialled. */
  readonly ip: string;
  /** The port to listen on; 0 picks a free one. */
  readonly port?: number;
  readonly session: string;
  readonly clusterKey?: string | undefined;
  readonly limits?: Partial<LinkLimits>;
  readonly versions?: LinksOptions['versions'];
  readonly hello?: () => Uint8Array;
  /** Whether the port is shared with other protocols. */
  readonly shared?: boolean;
  /** Overrides the default listener, which records events. */
  readonly listener?: Partial<LinkListener>;
}

/** A process with links and a listening port, which records its link events. */
export class LinkTestPeer {
  readonly log: string[] = [];
  readonly events: LinkEvent[] = [];
  readonly #options: LinkTestPeerOptions;
  #listener: Listener | undefined;
  #links: Links | undefined;

  constructor(options: LinkTestPeerOptions) {
    this.#options = options;
    const { host, ip, port } = options;
    const accept: Accept = (connection) => this.links.accept(connection);
    host.network.listen(
      { host: ip, port: port ?? 0 },
      options.shared === true ? protocolSniffingAcceptor(accept) : accept,
      (outcome) => {
        if (!outcome.ok) throw new Error(outcome.failure.message);
        this.#listener = outcome.listener;
        this.#links = this.#start(`${ip}:${outcome.listener.address.port}`);
      },
    );
  }

  get ready(): boolean {
    return this.#links !== undefined;
  }

  get links(): Links {
    return must(this.#links, 'the links of a process that listens');
  }

  get host(): TestHost {
    return this.#options.host;
  }

  get address(): string {
    return this.links.address;
  }

  /** The link to another process, when there is one. */
  link(peer: LinkTestPeer): Link | undefined {
    return [...this.links.links()].find(({ address }) => address === peer.address);
  }

  connect(peer: LinkTestPeer): Link {
    return this.links.connect(peer.address);
  }

  isUp(peer: LinkTestPeer): boolean {
    return this.link(peer)?.peer !== undefined;
  }

  refusals(): string[] {
    return this.events.flatMap((event) =>
      event.type === 'refused' ? [`${event.reason} ${event.there ? 'there' : 'here'}`] : [],
    );
  }

  /** Stops accepting connections, as a stopping process does. Established ones stay open. */
  stopListening(): void {
    this.#listener?.close();
  }

  close(): void {
    this.#listener?.close();
    this.#links?.close();
  }

  #start(address: string): Links {
    const { host, session, clusterKey, limits, versions, hello, listener } = this.#options;
    return new Links({
      host,
      address,
      session,
      clusterKey,
      limits,
      versions,
      hello: hello ?? (() => new TextEncoder().encode(`hello of ${session}`)),
      observe: (event) => this.events.push(event),
      listener: {
        up: (_link, peer) => this.log.push(`up ${peer.session}`),
        down: (_link, reason) => this.log.push(`down ${reason.kind}`),
        silent: () => this.log.push('silent'),
        heard: () => this.log.push('heard'),
        message: (_link, kind, payload) => this.log.push(`${kind} ${utf8Text(payload)}`),
        ...listener,
      },
    });
  }
}

export function utf8Bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

export function utf8Text(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}
