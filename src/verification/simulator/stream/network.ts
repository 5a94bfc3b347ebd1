import {
  type Accept,
  type Address,
  type Connection,
  type ConnectionHandlers,
  hostLimits,
  type Listener,
  type ListenOutcome,
  type Network,
} from '../../../foundation/host/index.ts';
import type { ProcessContext } from '../world.ts';
import type { TcpEndpoint } from './endpoint.ts';
import type { TcpStack } from './stack.ts';

/** Implements `Network` for one process on a simulated machine. */
export class SimulatedNetwork implements Network {
  readonly #process: ProcessContext;
  readonly #stack: TcpStack;

  constructor(process: ProcessContext, stack: TcpStack) {
    this.#process = process;
    this.#stack = stack;
  }

  listen(address: Address, accept: Accept, ready: (outcome: ListenOutcome) => void): void {
    this.#process.post(() => {
      let open = true;
      const welcome = (endpoint: TcpEndpoint, remote: Address): void =>
        this.#process.post(() => {
          if (open) this.#acceptConnection(endpoint, remote, accept);
          else endpoint.orphan(true);
        });

      const outcome = this.#stack.listen(address, welcome, this.#process.post);
      if (!outcome.ok) {
        ready(outcome);
        return;
      }

      const listener: Listener = {
        address: outcome.listener.address,
        close: (done) => {
          open = false;
          outcome.listener.close(done);
        },
      };
      ready({ ok: true, listener });
    });
  }

  connect(address: Address, handlers: ConnectionHandlers): Connection {
    const noted = this.#note(handlers, `${address.host}:${address.port}`);
    const alive = this.#process.life.alive;
    const endpoint = alive ? this.#stack.connect(address, noted, this.#process.post) : undefined;
    if (endpoint !== undefined) return connectionOf(endpoint, address);

    // There is no such host, so the connection does nothing until the failure is reported.
    let destroyed = false;
    this.#process.post(() => {
      if (destroyed) noted.closed();
      else noted.closed({ kind: 'unreachable', message: `There is no host ${address.host}.` });
    });
    return {
      remote: address,
      write: () => false,
      setReading: () => {},
      end: () => {},
      destroy: () => {
        destroyed = true;
      },
    };
  }

  #acceptConnection(endpoint: TcpEndpoint, remote: Address, accept: Accept): void {
    // The connection broke before the program saw it.
    if (endpoint.closed) return;
    const { world, host, post } = this.#process;
    world.recorder.record(host, 'accepted', remote.host);
    const connection = connectionOf(endpoint, remote);
    endpoint.attach(this.#note(accept(connection), remote.host), post);
  }

  /** Wraps the handlers so that the connection's events are recorded in the trace. */
  #note(handlers: ConnectionHandlers, peer: string): ConnectionHandlers {
    const { world, host } = this.#process;
    return {
      opened: () => {
        world.recorder.record(host, 'opened', peer);
        handlers.opened?.();
      },
      received: (bytes) => handlers.received(bytes),
      drained: () => handlers.drained?.(),
      ended: () => handlers.ended?.(),
      closed: (failure) => {
        world.recorder.record(host, 'closed', failure === undefined ? peer : `${peer} ${failure.kind}`);
        handlers.closed(failure);
      },
    };
  }
}

function connectionOf(endpoint: TcpEndpoint, remote: Address): Connection {
  return {
    remote: { host: remote.host, port: remote.port },
    write: (bytes) => endpoint.write(bytes, hostLimits.connectionQueueBytesMax),
    setReading: (reading) => endpoint.setReading(reading),
    end: () => endpoint.end(),
    destroy: () => endpoint.destroy(),
  };
}
