import type { Instance } from '../../calls/index.ts';
import type { RegistrationResponse } from '../core/announcer-events.ts';
import type { Position } from '../watch-frame.ts';

/**
 * Carries a client's requests to a registry. Each method returns a function that cancels the request, after
 * which its listener is not called. Callbacks are never synchronous. @internal
 */
export interface RegistryTransport {
  watch(registry: string, service: string, from: Position | undefined, listener: WatchListener): () => void;
  put(registry: string, request: PutCall, done: (response: RegistrationResponse) => void): () => void;
  remove(registry: string, request: RemoveCall, done: (response: RegistrationResponse) => void): () => void;
  close(): Promise<void>;
}

/** @internal */
export interface WatchListener {
  /** The registry has responded, and a stream follows. */
  opened(): void;
  /** Bytes of the stream: server-sent events. */
  received(chunk: Uint8Array): void;
  /** The stream has ended, or could not be opened. This is the last call. */
  ended(why: string): void;
}

/** @internal */
export interface PutCall {
  readonly service: string;
  readonly instance: Instance;
  /** The length of the lease. If it is undefined, the registry's default applies. */
  readonly leaseMs: number | undefined;
  readonly sequence: number;
}

/** @internal */
export interface RemoveCall {
  readonly service: string;
  readonly id: string;
  readonly incarnation: string;
}
