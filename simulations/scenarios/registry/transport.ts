import type { Connection, Host } from 'holdfast/host';
import type { Simulation } from 'holdfast/simulator';
import {
  formatPosition,
  type Position,
  type PutCall,
  type RegistrationResponse,
  type RegistryTransport,
  type RemoveCall,
  type WatchListener,
} from '../../../src/network/registry/index.ts';

export const simulatedRegistryPort = 8500;

/** A request to a registry, as a datagram: it may be lost, come twice, or late. */
export type RegistryRequestDatagram =
  | { readonly kind: 'put'; readonly call: number; readonly request: PutCall }
  | { readonly kind: 'remove'; readonly call: number; readonly request: RemoveCall };

export interface RegistryResponseDatagram {
  readonly call: number;
  readonly answer: RegistrationResponse;
}

/** Lets the checks observe a client's streams. */
export interface WatchStreamObserver {
  opened(registry: string): void;
  /** Called around the client's own handling of the bytes. */
  received(bytes: Uint8Array, handle: () => void): void;
}

/**
 * The registry client's transport to a simulated registry. Registrations are datagrams, which is harsher than
 * HTTP because they can be reordered and duplicated. Streams are reliable until they break.
 */
export class SimulatedRegistryTransport implements RegistryTransport {
  readonly #simulation: Simulation;
  readonly #host: Host;
  readonly #name: string;
  readonly #tap: WatchStreamObserver | undefined;
  readonly #waiting = new Map<number, (answer: RegistrationResponse) => void>();
  #calls = 0;

  constructor(simulation: Simulation, host: Host, name: string, tap?: WatchStreamObserver) {
    this.#simulation = simulation;
    this.#host = host;
    this.#name = name;
    this.#tap = tap;
    simulation.onMessage(name, (message) => {
      const { call, answer } = message as RegistryResponseDatagram;
      const done = this.#waiting.get(call);
      this.#waiting.delete(call);
      done?.(answer);
    });
  }

  watch(
    registry: string,
    service: string,
    from: Position | undefined,
    listener: WatchListener,
  ): () => void {
    let isOver = false;
    let isOpen = false;
    const end = (why: string): void => {
      if (isOver) return;
      isOver = true;
      connection.destroy();
      listener.ended(why);
    };
    const connection: Connection = this.#host.network.connect(
      { host: hostOf(registry), port: simulatedRegistryPort },
      {
        opened: () => {
          const resume = from === undefined ? '' : formatPosition(from);
          connection.write(Buffer.from(`${service} ${resume}\n`));
        },
        received: (bytes) => {
          if (isOver) return;
          if (!isOpen) {
            isOpen = true;
            this.#tap?.opened(hostOf(registry));
            listener.opened();
          }
          if (this.#tap === undefined) listener.received(bytes);
          else this.#tap.received(bytes, () => listener.received(bytes));
        },
        ended: () => end('it closed the stream'),
        closed: (failure) => end(failure?.message ?? 'it closed the stream'),
      },
    );
    return () => {
      isOver = true;
      connection.destroy();
    };
  }

  put(registry: string, request: PutCall, done: (answer: RegistrationResponse) => void): () => void {
    return this.#send(registry, { kind: 'put', call: ++this.#calls, request }, done);
  }

  remove(registry: string, request: RemoveCall, done: (answer: RegistrationResponse) => void): () => void {
    return this.#send(registry, { kind: 'remove', call: ++this.#calls, request }, done);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #send(
    registry: string,
    message: RegistryRequestDatagram,
    done: (answer: RegistrationResponse) => void,
  ): () => void {
    this.#waiting.set(message.call, done);
    this.#simulation.send(this.#name, hostOf(registry), message);
    return () => this.#waiting.delete(message.call);
  }
}

export function simulatedRegistryUrl(name: string): string {
  return `http://${name}`;
}

function hostOf(registry: string): string {
  return registry.slice('http://'.length);
}
