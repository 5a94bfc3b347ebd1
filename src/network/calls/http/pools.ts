import { AsyncLocalStorage } from 'node:async_hooks';
import type { buildConnector, Dispatcher, Pool } from 'undici';
import { authorityOf, HoldfastError } from '../../../foundation/std/index.ts';
import { clusterUndiciConnector } from '../../../foundation/tls/index.ts';
import type { Instance } from '../discovery.ts';
import { limits } from '../limits.ts';
import { loadUndiciPoolClass } from './undici.ts';

/** Keep-alive connections, in one pool per instance. An idle pool holds no connection. */
export class ConnectionPools {
  readonly #pools = new Map<string, Pool>();
  readonly #outside = AsyncLocalStorage.snapshot();
  /** The errors of connections that had already carried a response. */
  readonly #breaksAfterUse = new WeakSet<Error>();
  readonly #connect = clusterUndiciConnector(limits.connectTimeoutMs);
  #closed = false;

  /** Runs outside the caller's async context, because a connection serves many callers. */
  dispatch(
    instance: Instance,
    options: Dispatcher.DispatchOptions,
    handler: Dispatcher.DispatchHandler,
  ): void {
    const pool = this.#of(instance);
    this.#outside(() => pool.dispatch(options, handler));
  }

  /** Whether the connection that broke with this error had already carried a response. */
  hadServed(cause: Error): boolean {
    return this.#breaksAfterUse.has(cause);
  }

  #of(instance: Instance): Pool {
    const origin = originOf(instance);
    const known = this.#pools.get(origin);
    if (known !== undefined) return known;
    if (this.#closed) throw new HoldfastError('failed_precondition', 'These calls are closed.');
    if (!URL.canParse(origin)) {
      const text = `${instance.id} is listed at ${instance.host}:${instance.port}, which is not an address.`;
      throw new HoldfastError('unavailable', text, { mayHaveExecuted: false });
    }
    const pool = new (loadUndiciPoolClass())(origin, {
      connections: limits.connectionsPerInstanceMax,
      pipelining: 1,
      keepAliveTimeout: limits.connectionIdleMs,
      // Caps a longer timeout that a server offers with Keep-Alive.
      keepAliveMaxTimeout: limits.connectionIdleMs,
      connect: this.#connectAndWatch,
      allowH2: false,
      maxHeaderSize: limits.responseHeaderBytesMax,
      // These timeouts are off because the call's deadline covers them, which needs only one timer per call.
      headersTimeout: 0,
      bodyTimeout: 0,
    });
    this.#pools.set(origin, pool);
    return pool;
  }

  /** undici passes the socket's own error object to its handlers, so they can recognise it by identity. */
  readonly #connectAndWatch: buildConnector.connector = (options, callback) => {
    this.#connect(options, (...result: Parameters<buildConnector.Callback>) => {
      const [, socket] = result;
      socket?.once('error', (error) => {
        if (socket.bytesRead > 0) this.#breaksAfterUse.add(error);
      });
      callback(...result);
    });
  };

  /** Closes the pools of all instances that are not in `instances`, after their requests in flight. */
  retain(instances: Iterable<Instance>): void {
    const kept = new Set([...instances].map(originOf));
    for (const [origin, pool] of this.#pools) {
      if (kept.has(origin)) continue;
      this.#pools.delete(origin);
      pool.close().catch(() => {});
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    const pools = [...this.#pools.values()];
    this.#pools.clear();
    await Promise.all(pools.map((pool) => pool.destroy()));
  }
}

function originOf(instance: Instance): string {
  return `${instance.isHttps ? 'https' : 'http'}://${authorityOf(instance)}`;
}
