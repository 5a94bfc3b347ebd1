import { createHash } from 'node:crypto';
import type { RedisConnection } from '../../../redis/index.ts';

/** @internal A Redis script: its source, and the digest under which Redis caches it. */
export interface RedisScript {
  readonly source: string;
  readonly sha: string;
}

/** @internal The outcome of a script that another component runs on the registry store's Redis connection. */
export type ScriptOutcome =
  | { readonly result: 'answered'; readonly answer: unknown }
  | {
      readonly result: 'failed';
      /** A readable explanation. */
      readonly why: string;
      /** Redis has no memory left. */
      readonly noRoom: boolean;
      /** The script was sent, but no reply arrived. */
      readonly mayHaveRun: boolean;
    };

/** @internal */
export function redisScript(source: string): RedisScript {
  return { source, sha: createHash('sha1').update(source).digest('hex') };
}

/** Resolves to the script's reply. Rejects with a RedisFailure, as `RedisConnection.call` does. */
export function runRedisScript(
  connection: RedisConnection,
  { source, sha }: RedisScript,
  keys: readonly string[],
  args: readonly string[],
): Promise<unknown> {
  const rest = [String(keys.length), ...keys, ...args];
  return connection.call(['EVALSHA', sha, ...rest]).catch((error: Error) => {
    // Redis forgets scripts on a restart or a flush. In that case nothing was run.
    if (!String(error.cause).includes('NOSCRIPT')) throw error;
    return connection.call(['EVAL', source, ...rest]);
  });
}
