/** A store of texts that holds part of a shared cache. Any call may reject, and none waits long. */
export interface Shard {
  /** Resolves to undefined if the key is absent or has expired. */
  get(key: string): Promise<string | undefined>;
  /** Replaces the entry. It expires after `ttlMs`, and may be evicted sooner. */
  set(key: string, text: string, ttlMs: number): Promise<void>;
}
