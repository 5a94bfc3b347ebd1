import type { Random } from '../../../foundation/host/index.ts';
import { createSigningKey, type SigningKey } from '../../../network/identity/index.ts';
import { limits } from '../core/limits.ts';
import { RateLimitTable } from '../core/rate-table.ts';

/** The state that all workers of a gateway share. It can be passed between threads. */
export interface CrossWorkerState {
  readonly workers: number;
  /** The rate-limit table, so that a client's requests count at whichever worker they arrive. */
  readonly rates: SharedArrayBuffer;
  /** All workers sign with one key, so that services see a single gateway. */
  readonly signingKey: SigningKey;
  /** The name of the channel on which the workers broadcast revoked users. */
  readonly revocations: string;
  /** The name of the channel on which the workers exchange their metrics. */
  readonly metrics: string;
  /** One byte, which is set once any worker has warned of an untrusted proxy. */
  readonly proxyWarning: Uint8Array;
}

export async function createCrossWorkerState(workers: number, random: Random): Promise<CrossWorkerState> {
  return {
    workers,
    rates: RateLimitTable.memoryFor(limits.rateClientsMax, [random.u32(), random.u32()]),
    proxyWarning: new Uint8Array(new SharedArrayBuffer(1)),
    signingKey: await createSigningKey(),
    revocations: `revocations ${random.u32()}`,
    metrics: `metrics ${random.u32()}`,
  };
}
