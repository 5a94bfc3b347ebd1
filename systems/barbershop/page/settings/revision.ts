import { HoldfastError } from 'holdfast/client';
import { refusalIn } from '../../contracts/refusals.ts';
import { limits } from '../foundation/limits.ts';
import { bookingApi } from '../session/clients.ts';

/**
 * `change` reads a record, and sends it back changed, with the revision. It runs again if somebody else has
 * saved in between, so that their change is not undone.
 */
export async function atCurrentRevision(change: (revision: string) => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { revision } = await bookingApi.shopRevision();
    try {
      await change(revision);
      return;
    } catch (error) {
      if (!isOvertaken(error) || attempt === limits.saveAttemptsMax) throw error;
    }
  }
}

const isOvertaken = (error: unknown): boolean =>
  error instanceof HoldfastError && refusalIn(error.publicDetails)?.code === 'shop_changed';
