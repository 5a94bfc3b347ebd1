import { HoldfastError } from 'holdfast/client';
import { refusals } from '../../contracts/refusals.ts';
import { t } from '../foundation/language.ts';
import { gatewayApi } from './clients.ts';
import { sessionStore } from './session.ts';

type Deletion = Parameters<typeof gatewayApi.deleteAccount>[0];

/** The gateway's refusals have no code in their bodies, so their status decides what the user is told. */
export async function requestDeletion(deletion: Deletion): Promise<void> {
  try {
    await gatewayApi.deleteAccount(deletion);
  } catch (error) {
    const status = error instanceof HoldfastError ? error.httpStatus : undefined;
    if (status === 404) throw new HoldfastError('not_found', t(refusals.unknown_user.message));
    if (status === 409) throw new HoldfastError('aborted', conflictMessageOf(deletion));
    throw error;
  }
}

function conflictMessageOf({ id, mode }: Deletion): string {
  // A saga cancels upcoming appointments itself.
  if (mode === 'saga') return t(refusals.last_owner.message);

  const session = sessionStore.value;
  const mayBeLastOwner = session?.userId === id && session.userType === 'admin';
  return mayBeLastOwner
    ? t("You are the shop's last owner, or you have upcoming appointments.")
    : t(refusals.user_has_bookings.message);
}
