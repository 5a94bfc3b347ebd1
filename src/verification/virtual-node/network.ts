import { http2Frames, startsWithHttp2Preface } from './http2.ts';
import { limits } from './limits.ts';
import type { VirtualProcess } from './process.ts';
import type { VirtualTimeScheduler } from './scheduler.ts';

/** The delivery outcome of the bytes that one side of a connection has written in one event. */
export type PacketDeliveryDecision =
  /** The bytes arrive at this time, but never before earlier bytes. */
  | { readonly arrivalMs: number }
  /** The connection breaks: the bytes are lost, and both sides see a reset at this time. */
  | { readonly resetMs: number };

/** Decides the latency and faults of a transmission. `bytes` is undefined for a handshake or a close. */
export type PacketDeliveryPolicy = (
  from: VirtualEndpoint,
  bytes: Buffer | undefined,
) => PacketDeliveryDecision;

export interface VirtualSocketCallbacks {
  /** Returns false to stop reading until `resume` is called. */
  data(bytes: Buffer): boolean;
  end(): void;
  reset(): void;
}

export interface VirtualListener {
  readonly process: VirtualProcess;
  accept(endpoint: VirtualEndpoint): void;
}

export interface VirtualSocketAddress {
  readonly host: string;
  readonly port: number;
}

const isLoopback = (host: string): boolean =>
  /^(localhost|127\..*|::1?|0\.0\.0\.0|::ffff:127\..*)$/.test(host);
const keyOf = ({ host, port }: VirtualSocketAddress): string =>
  `${isLoopback(host) ? '' : host.toLowerCase()}:${port}`;

/**
 * TCP between simulated processes. The processes share one loopback interface, as they do when `holdfast up`
 * runs them. Mocks of external APIs have host names.
 */
export class VirtualNetwork {
  readonly scheduler: VirtualTimeScheduler;
  readonly carry: PacketDeliveryPolicy;
  /**
   * The listeners by address. An address that maps to undefined refuses connections, and a missing one is
   * outside the simulation.
   */
  readonly #listeners = new Map<string, VirtualListener | undefined>();
  readonly #aliases = new Map<string, () => VirtualSocketAddress | undefined>();
  /** May supply a listener for an address that is not known. */
  intercept: (process: VirtualProcess, address: VirtualSocketAddress) => VirtualListener | undefined = () =>
    undefined;
  /**
   * If this callback is set, a program's connection to an address outside the simulation is refused and
   * reported to it, and the run continues.
   */
  onRefusal: ((host: string, text: string) => void) | undefined;
  /** Hosts outside the simulation that refuse every process, each with the callback that is told of it. */
  readonly refusingHosts = new Map<string, () => void>();
  #freePort: number = limits.firstFreePort;

  constructor(scheduler: VirtualTimeScheduler, carry: PacketDeliveryPolicy) {
    this.scheduler = scheduler;
    this.carry = carry;
  }

  freePort(): number {
    return this.#freePort++;
  }

  reserve(address: VirtualSocketAddress): void {
    if (!this.knows(address)) this.#listeners.set(keyOf(address), undefined);
  }

  knows(address: VirtualSocketAddress): boolean {
    return this.#listeners.has(keyOf(address));
  }

  /** Redirects each connection to `address` to the address that `choose` returns. */
  alias(address: VirtualSocketAddress, choose: () => VirtualSocketAddress | undefined): void {
    this.reserve(address);
    this.#aliases.set(keyOf(address), choose);
  }

  /**
   * Resolves an address for a process. On loopback, a program's own ports take precedence over the ports of
   * other processes.
   */
  seenFrom(process: VirtualProcess, address: VirtualSocketAddress): VirtualSocketAddress {
    const own = { host: process.name, port: address.port };
    return process.options.machine !== undefined && isLoopback(address.host) && this.knows(own)
      ? own
      : address;
  }

  /** Returns the function that stops listening, or undefined if the address is in use. */
  listen(address: VirtualSocketAddress, listener: VirtualListener): (() => void) | undefined {
    const key = keyOf(address);
    if (this.#listeners.get(key) !== undefined) return undefined;
    const close = (): void => {
      listener.process.onCrash.delete(close);
      if (this.#listeners.get(key) === listener) this.#listeners.set(key, undefined);
    };
    this.#listeners.set(key, listener);
    listener.process.onCrash.add(close);
    return close;
  }

  /** Calls `done` in `process`, with no endpoint if the connection is refused. */
  connect(
    process: VirtualProcess,
    address: VirtualSocketAddress,
    interceptor: VirtualListener | undefined,
    done: (endpoint: VirtualEndpoint | undefined) => void,
  ): void {
    const key = keyOf(this.#aliases.get(keyOf(address))?.() ?? address);
    const listener = interceptor ?? this.#listeners.get(key);
    if (listener === undefined) {
      process.after(1, () => done(undefined));
      return;
    }
    const client = new VirtualEndpoint(this, process, this.freePort(), true);
    const server = new VirtualEndpoint(this, listener.process, address.port, false);
    client.site = process.findSite();
    client.peer = server;
    server.peer = client;
    client.signal(() => {
      const isOpen = (interceptor ?? this.#listeners.get(key)) === listener;
      if (isOpen) listener.process.wake(() => listener.accept(server));
      process.wake(() => done(isOpen ? client : undefined));
    });
  }
}

/** One side of a connection. */
export class VirtualEndpoint {
  readonly process: VirtualProcess;
  readonly port: number;
  readonly isClient: boolean;
  peer: VirtualEndpoint = this;
  /** The application's call site that caused the last write, if it is known. */
  site: string | undefined;
  readonly #network: VirtualNetwork;
  #receiver: VirtualSocketCallbacks | undefined;
  #isReading = false;
  #isClosed = false;
  #hasEnded = false;
  #isBroken = false;
  /**
   * On a real socket, Node drains the `nextTick` queue after each HTTP/2 frame, so a stream emits `response`
   * before `data`. To keep that order, each frame is delivered here as a separate event.
   */
  #isHttp2 = false;
  #written: Buffer[] = [];
  #arrivalMs = 0;
  /** The data and events that have arrived but have not been read yet. */
  readonly #inbox: (Buffer | 'end' | 'reset')[] = [];
  #unreadBytes = 0;
  #onDrained: (() => void) | undefined;
  readonly #onCrash = (): void => {
    this.#written = [];
    this.close();
  };

  constructor(network: VirtualNetwork, process: VirtualProcess, port: number, isClient: boolean) {
    this.#network = network;
    this.process = process;
    this.port = port;
    this.isClient = isClient;
    process.onCrash.add(this.#onCrash);
  }

  /** Whether this side has written bytes that the peer has not read, including delayed and lost ones. */
  get hasUndeliveredBytes(): boolean {
    return this.#unreadBytes > 0;
  }

  attach(receiver: VirtualSocketCallbacks): void {
    this.#receiver = receiver;
  }

  /** Puts bytes back for the next receiver. */
  unshift(bytes: Buffer): void {
    this.#inbox.unshift(bytes);
  }

  pause(): void {
    this.#isReading = false;
  }

  resume(): void {
    this.#isReading = true;
    if (this.#inbox.length > 0) this.process.after(0, () => this.#read());
  }

  /** Calls `done` at once, unless the peer has too many unread bytes (backpressure). */
  write(bytes: Buffer, done?: () => void): void {
    if (bytes.length > 0 && this.process.isAlive) {
      if (this.#written.push(bytes) === 1) this.#network.scheduler.after(0, () => this.#flush());
      this.#unreadBytes += bytes.length;
      this.process.lastSentMs = this.#network.scheduler.nowMs;
    }
    if (this.#unreadBytes <= limits.unreadBytesMax) done?.();
    else this.#onDrained = done;
  }

  end(last: 'end' | 'reset' = 'end'): void {
    if (this.#hasEnded && last === 'end') return;
    this.#hasEnded = true;
    this.#network.scheduler.after(0, () => this.signal(() => this.peer.#arrive(last)));
  }

  close(last: 'end' | 'reset' = 'end'): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.process.onCrash.delete(this.#onCrash);
    this.end(this.#inbox.some(Buffer.isBuffer) ? 'reset' : last);
  }

  /** Sends a packet, which by default has no payload, and runs `arrive` when it reaches the peer. */
  signal(arrive: () => void, bytes?: Buffer): void {
    if (this.#isBroken) return;
    const { scheduler, carry } = this.#network;
    const fate = carry(this, bytes);
    if ('arrivalMs' in fate) {
      this.#arrivalMs = Math.max(this.#arrivalMs, fate.arrivalMs);
      scheduler.at(this.#arrivalMs, arrive);
      return;
    }
    for (const side of [this, this.peer]) {
      side.#isBroken = true;
      scheduler.at(fate.resetMs, () => side.#arrive('reset'));
    }
  }

  #flush(): void {
    if (this.#written.length === 0) return;
    const bytes = Buffer.concat(this.#written);
    this.#written = [];
    if (startsWithHttp2Preface(bytes)) [this.#isHttp2, this.peer.#isHttp2] = [true, true];
    this.signal(() => this.peer.#arrive(bytes), bytes);
  }

  #arrive(item: Buffer | 'end' | 'reset'): void {
    if (this.#isClosed) {
      if (typeof item !== 'string') this.end('reset');
      return;
    }
    if (item === 'reset' && this.isClient) this.process.hasLostConnection = true;
    this.#inbox.push(...(this.#isHttp2 && typeof item !== 'string' ? http2Frames(item) : [item]));
    this.process.wake(() => this.#read());
  }

  #read(): void {
    while (this.#receiver !== undefined && !this.#isClosed) {
      const receiver = this.#receiver;
      const isBlocked = !this.#isReading && !(this.#onDrained && this.#inbox.includes('reset'));
      const item = isBlocked ? undefined : this.#inbox.shift();
      if (item === undefined) return;
      if (typeof item === 'string') receiver[item]();
      else {
        this.peer.#acknowledge(item.length);
        if (!receiver.data(item)) this.#isReading = false;
      }
      if (!this.#isHttp2) continue;
      if (this.#inbox.length > 0) this.process.after(0, () => this.#read());
      return;
    }
  }

  #acknowledge(length: number): void {
    this.#unreadBytes -= length;
    const done = this.#onDrained;
    if (done === undefined || this.#unreadBytes > limits.unreadBytesMax) return;
    this.#onDrained = undefined;
    this.process.after(0.1, done);
  }
}
