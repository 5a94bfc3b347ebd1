import type { Random } from '../../../foundation/host/index.ts';
import { createSigningKey, type SigningKey } from '../../../network/identity/index.ts';
import { limits } from '../core/limits.ts';
import { RateTable } from '../core/rate-table.ts';

/** What all workers of one gateway have in common. It can be handed from thread to thread. */
export interface Sharing {
  readonly workers: number;
  /** A client's requests count wherever they arrive. */
  readonly rates: SharedArrayBuffer;
  /** Services know one gateway. */
  readonly signingKey: SigningKey;
  /** Name of the channel on which they hear of revoked users. */
  readonly revocations: string;
  /** The name of the channel on which the workers exchange their metrics. */
  readonly metrics: string;
}

export async function createSharing(workers: number, random: Random): Promise<Sharing> {
  return {
    workers,
    rates: RateTable.memoryFor(limits.rateClientsMax, [random.u32(), random.u32()]),
    signingKey: await createSigningKey(),
    revocations: `revocations ${random.u32()}`,
    metrics: `metrics ${random.u32()}`,
  };
}
