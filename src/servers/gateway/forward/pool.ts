import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock } from '../../../foundation/host/index.ts';
import { socketConnectEventName } from '../../../foundation/tls/index.ts';
import type { Instance } from '../../../network/calls/index.ts';
import { limits } from '../limits.ts';
import { InstanceConnection } from './connection.ts';

/** Pools keep-alive connections to all instances. Reuse is LIFO, so that surplus connections expire. */
export class ConnectionPool {
  readonly #clock: Clock;
  readonly #idle = new Map<string, InstanceConnection[]>();
  readonly #all = new Set<InstanceConnection>();
  readonly #outside = AsyncLocalStorage.snapshot();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns an idle connection to the instance, or undefined if the pool has none. */
  take(instance: Instance): InstanceConnection | undefined {
    return this.#idle.get(addressOf(instance))?.pop();
  }

  open(instance: Instance): InstanceConnection {
    const address = addressOf(instance);
    const connection = this.#outside(
      () =>
        new InstanceConnection(instance, (released, isUsable) =>
          this.#released(address, released, isUsable),
        ),
    );
    this.#all.add(connection);
    const timer = this.#clock.setTimer(limits.connectTimeoutMs, () => {
      // Pending I/O is handled first, in case the event loop was blocked.
      setImmediate(() => {
        if (!connection.isConnected) connection.socket.destroy(new Error('it did not respond in time'));
      });
    });
    connection.socket.once(socketConnectEventName(connection.socket), () => timer.cancel());
    connection.socket.once('close', () => timer.cancel());
    return connection;
  }

  /** Closes the connections that have been idle for too long. */
  sweep(): void {
    const sinceMs = this.#clock.nowMs() - limits.upstreamIdleMs;
    for (const [address, connections] of this.#idle) {
      // The most recently used connections are at the end.
      const kept = connections.findIndex(({ idleSinceMs }) => idleSinceMs > sinceMs);
      for (const connection of connections.splice(0, kept < 0 ? connections.length : kept)) {
        connection.socket.destroy();
      }
      if (connections.length === 0) this.#idle.delete(address);
    }
  }

  close(): void {
    for (const connection of this.#all) connection.destroy();
  }

  #released(address: string, connection: InstanceConnection, isUsable: boolean): void {
    if (!isUsable) {
      this.#all.delete(connection);
      const idle = this.#idle.get(address);
      const at = idle?.lastIndexOf(connection) ?? -1;
      if (at >= 0) idle?.splice(at, 1);
      connection.socket.destroy();
      return;
    }
    connection.idleSinceMs = this.#clock.nowMs();
    const idle = this.#idle.get(address);
    if (idle === undefined) this.#idle.set(address, [connection]);
    else idle.push(connection);
  }
}

const addressOf = ({ host, port }: Instance): string => `${host} ${port}`;
