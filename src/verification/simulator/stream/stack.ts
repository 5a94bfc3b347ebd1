import type {
  Address,
  ConnectionHandlers,
  Listener,
  ListenOutcome,
} from '../../../foundation/host/index.ts';
import type { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { PacketEndpoint, PacketNetwork } from '../packets.ts';
import type { ScheduledEventOwner, VirtualTimeline } from '../timeline.ts';
import { TcpEndpoint } from './endpoint.ts';
import { describeTcpSegment, emptyBytes, type TcpSegment } from './segment.ts';
import type { ScheduleProcessCallback, TcpEndpointDependencies } from './wire.ts';

/** A machine on the simulated network, as other machines see it. */
export interface NetworkNode extends PacketEndpoint {
  readonly stack: TcpStack;
  /** False while the power is off, in which case incoming packets are lost. */
  readonly powered: boolean;
}

/** State shared by all network stacks of a simulation. */
export interface NetworkFabric {
  readonly timeline: VirtualTimeline;
  readonly packets: PacketNetwork;
  readonly prng: Prng;
  readonly nextConnection: () => number;
  readonly find: (host: string) => NetworkNode | undefined;
}

/** Called with each connection that a listener has accepted. */
export type AcceptHandler = (endpoint: TcpEndpoint, remote: Address) => void;

interface Bound {
  readonly host: string;
  readonly welcome: AcceptHandler;
}

const loopbackHosts = new Set(['localhost', '127.0.0.1', '::1']);
const anyHosts = new Set(['0.0.0.0', '::']);
const firstEphemeralPort = 49152;
const portMax = 65535;

/** The TCP stack of one machine: its listening ports and the endpoints of its connections. */
export class TcpStack {
  readonly #internet: NetworkFabric;
  readonly #node: NetworkNode;
  #system: ScheduledEventOwner;
  readonly #bound = new Map<number, Bound>();
  readonly #endpoints = new Map<number, TcpEndpoint>();
  readonly #lingering: { readonly key: number; readonly untilUs: number }[] = [];
  /**
   * The ids of the connections accepted so far, so that a duplicated `open` packet does not open a second
   * one.
   */
  readonly #known = new Set<number>();
  #lastPort = firstEphemeralPort - 1;

  constructor(internet: NetworkFabric, node: NetworkNode, system: ScheduledEventOwner) {
    this.#internet = internet;
    this.#node = node;
    this.#system = system;
  }

  listen(address: Address, welcome: AcceptHandler, post: ScheduleProcessCallback): ListenOutcome {
    const { host } = address;
    if (!anyHosts.has(host) && this.resolve(host) !== this.#node) {
      return {
        ok: false,
        failure: { kind: 'unreachable', message: `${host} is not an address of this host.` },
      };
    }

    const port = address.port === 0 ? this.#freePort() : address.port;
    if (this.#bound.has(port)) {
      return { ok: false, failure: { kind: 'in-use', message: `Port ${port} is taken.` } };
    }

    const bound = { host, welcome };
    this.#bound.set(port, bound);
    const listener: Listener = {
      address: { host, port },
      close: (done) => {
        if (this.#bound.get(port) === bound) this.#bound.delete(port);
        if (done !== undefined) post(done);
      },
    };
    return { ok: true, listener };
  }

  /** Begins to connect. Returns undefined if there is no such host. */
  connect(
    address: Address,
    user: ConnectionHandlers,
    post: ScheduleProcessCallback,
  ): TcpEndpoint | undefined {
    const peer = this.resolve(address.host);
    if (peer === undefined) return undefined;

    const connection = this.#internet.nextConnection();
    const endpoint = this.#add(connection, true, peer, address.port, () => {});
    endpoint.attach(user, post);
    endpoint.start();
    return endpoint;
  }

  resolve(host: string): NetworkNode | undefined {
    return loopbackHosts.has(host) ? this.#node : this.#internet.find(host);
  }

  receive(segment: TcpSegment, from: NetworkNode): void {
    const key = keyOf(segment.connection, !segment.toAcceptor);
    const endpoint = this.#endpoints.get(key);
    if (endpoint !== undefined) {
      endpoint.receive(segment);
    } else if (segment.kind === 'open' && this.#mayAccept(segment, from)) {
      this.#accept(segment, from);
    } else if (segment.kind !== 'reset') {
      this.#transmit(from, {
        ...segment,
        toAcceptor: !segment.toAcceptor,
        kind: 'reset',
        bytes: emptyBytes,
        end: false,
      });
    }
  }

  /** Closes the connections of a process that has ended. Each is reset or closed cleanly, at random. */
  processEnded(): void {
    this.#bound.clear();
    for (const endpoint of [...this.#endpoints.values()]) endpoint.orphan(this.#internet.prng.chance(0.5));
  }

  /** Cuts the power, without notifying any peer. */
  powerCut(): void {
    this.#bound.clear();
    this.#endpoints.clear();
    this.#lingering.length = 0;
  }

  powerOn(system: ScheduledEventOwner): void {
    this.#system = system;
  }

  #mayAccept(segment: TcpSegment, from: NetworkNode): boolean {
    const bound = this.#bound.get(segment.port);
    if (bound === undefined || this.#known.has(segment.connection)) return false;
    return from === this.#node || !loopbackHosts.has(bound.host);
  }

  #accept(segment: TcpSegment, from: NetworkNode): void {
    this.#known.add(segment.connection);
    const remote = { host: from.name, port: firstEphemeralPort + (segment.connection % 16384) };
    const endpoint = this.#add(segment.connection, false, from, segment.port, () => {
      const bound = this.#bound.get(segment.port);
      if (bound === undefined) endpoint.orphan(true);
      else bound.welcome(endpoint, remote);
    });
    endpoint.start();
  }

  #add(
    connection: number,
    initiator: boolean,
    peer: NetworkNode,
    port: number,
    accepted: () => void,
  ): TcpEndpoint {
    this.#forgetLingering();
    const { timeline, packets } = this.#internet;
    const key = keyOf(connection, initiator);

    const wire: TcpEndpointDependencies = {
      nowMs: () => timeline.nowUs / 1000,
      silenceMsMax: () => packets.profile.silenceMsMax,
      send: (segment) => this.#transmit(peer, { ...segment, connection, toAcceptor: initiator, port }),
      after: (delayMs, run) => timeline.at(this.#system, Math.ceil(delayMs * 1000), run),
      cut: (length) => this.#cut(length),
      accepted,
      leave: (linger) => {
        if (linger) this.#lingering.push({ key, untilUs: timeline.nowUs + limits.lingerMs * 1000 });
        else this.#endpoints.delete(key);
      },
    };

    const endpoint = new TcpEndpoint(wire, initiator);
    this.#endpoints.set(key, endpoint);
    return endpoint;
  }

  #transmit(to: NetworkNode, segment: TcpSegment): void {
    this.#internet.packets.send(this.#node, to, describeTcpSegment(segment), () => {
      if (to.powered) to.stack.receive(segment, this.#node);
    });
  }

  #cut(length: number): number {
    const { packets, prng } = this.#internet;
    const chance = packets.profile.splitChance;
    return length > 1 && chance > 0 && prng.chance(chance) ? 1 + prng.below(length - 1) : length;
  }

  #forgetLingering(): void {
    for (;;) {
      const first = this.#lingering[0];
      if (first === undefined || first.untilUs > this.#internet.timeline.nowUs) return;
      this.#endpoints.delete(first.key);
      this.#lingering.shift();
    }
  }

  #freePort(): number {
    do {
      this.#lastPort = this.#lastPort === portMax ? firstEphemeralPort : this.#lastPort + 1;
    } while (this.#bound.has(this.#lastPort));
    return this.#lastPort;
  }
}

function keyOf(connection: number, initiator: boolean): number {
  return connection * 2 + (initiator ? 0 : 1);
}
