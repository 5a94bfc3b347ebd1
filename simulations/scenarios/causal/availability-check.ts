import { decodeToken, type StoreResult } from 'holdfast/causal-store';
import type { SimulatedCausalReplica } from './replica.ts';

/**
 * How long a replica may take to recover from a fault, because it must read its disk or retry writes to a
 * full disk.
 */
const recoveryMs = 3_000;

/**
 * Checks that a replica, partitioned or not, responds in time and successfully, as long as its machine is
 * healthy and it has applied every write that the client has seen.
 */
export class AvailabilityCheck {
  readonly #replica: SimulatedCausalReplica;
  readonly #kind: string;
  readonly #sinceMs: number;
  readonly #isOwed: boolean;

  /** Create the check when the request reaches the replica's machine. */
  constructor(
    replica: SimulatedCausalReplica,
    kind: 'get' | 'put' | 'delete',
    token: string,
    nowMs: number,
  ) {
    this.#replica = replica;
    this.#kind = kind;
    this.#sinceMs = nowMs - recoveryMs;
    this.#isOwed = replica.isWellSince(this.#sinceMs) && canServe(replica, kind, token);
  }

  /** Returns the problem with this response or its absence, or undefined if there is none. */
  breach(result: StoreResult | undefined): string | undefined {
    if (!this.#isOwed || !this.#replica.isWellSince(this.#sinceMs)) return undefined;
    if (result !== undefined && 'token' in result) return undefined;
    const resultText = result === undefined ? 'nothing' : JSON.stringify(result);
    return `${this.#replica.name} must respond while healthy, but returned ${resultText} to a ${this.#kind}`;
  }
}

/**
 * Whether a replica must serve the request. It need not accept writes while it publishes a snapshot, or any
 * request while it waits for its first copy. Returns true for a replica that is not running.
 */
function canServe({ store, hasSlowDisk }: SimulatedCausalReplica, kind: string, token: string): boolean {
  // A write or a start can take several slow flushes, which is longer than a client waits.
  const needsDisk = kind !== 'get' || store === undefined;
  if (hasSlowDisk && needsDisk) return false;

  if (store === undefined) return true;
  if (!store.isReady) return false;
  const { state, isInstalling } = store.replica.ledger;
  const dots = decodeToken(token, 0);
  return dots !== 'unknown' && state.coversAll(dots) && (kind === 'get' || !isInstalling);
}
