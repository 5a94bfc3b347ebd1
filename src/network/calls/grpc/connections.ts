import { AsyncLocalStorage } from 'node:async_hooks';
import { authorityOf } from '../../../foundation/std/index.ts';
import { GrpcConnection } from '../../grpc/index.ts';
import type { Instance } from '../discovery.ts';
import { limits } from '../limits.ts';

/**
 * The HTTP/2 connections to the instances that this process calls over gRPC. A broken connection is replaced.
 * An instance gets another connection while its existing ones are busy, because node:http2 writes once per
 * read on a connection, so with a single one the caller and the server would alternate instead of working in
 * parallel. @internal
 */
export class GrpcConnections {
  readonly #connections = new Map<string, GrpcConnection[]>();
  /** Connections that were replaced or are no longer needed. Each closes after its last call. */
  readonly #leaving = new Set<GrpcConnection>();
  // A connection serves many calls, so it must not inherit the async context of the first.
  readonly #outside = AsyncLocalStorage.snapshot();

  to(instance: Instance): GrpcConnection {
    const key = `${instance.host} ${instance.port}`;
    const known = this.#connections.get(key) ?? [];
    const free = known.find((each) => each.usable && each.callsInFlight < limits.grpcCallsPerConnection);
    if (free !== undefined) return free;
    for (const each of known) if (!each.usable) this.#leave(each);
    const usable = known.filter((each) => each.usable);
    this.#connections.set(key, usable);
    if (usable.length >= limits.grpcConnectionsPerInstanceMax)
      return usable.reduce((least, each) => (each.callsInFlight < least.callsInFlight ? each : least));
    const where = `${instance.id} at ${authorityOf(instance)}`;
    const made = this.#outside(() => new GrpcConnection(instance, where));
    usable.push(made);
    return made;
  }

  /** Closes the connections whose `host port` is not in the set, each after its last call. */
  retain(addresses: ReadonlySet<string>): void {
    for (const [key, connections] of this.#connections) {
      if (addresses.has(key)) continue;
      this.#connections.delete(key);
      for (const connection of connections) this.#leave(connection);
    }
  }

  close(): void {
    for (const connection of [...this.#connections.values(), ...this.#leaving].flat()) connection.destroy();
    this.#connections.clear();
    this.#leaving.clear();
  }

  #leave(connection: GrpcConnection): void {
    for (const each of this.#leaving) if (each.closed) this.#leaving.delete(each);
    connection.close();
    if (!connection.closed) this.#leaving.add(connection);
  }
}
