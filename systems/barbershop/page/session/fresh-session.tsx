import { HoldfastError } from 'holdfast/client';
import { useEffect } from 'react';
import { refusalIn } from '../../contracts/refusals.ts';
import { Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { Modal } from '../controls/modal.tsx';
import { t } from '../foundation/language.ts';
import { ObservableStore, useStore } from '../foundation/store.ts';
import { anonymousAuthenApi } from './clients.ts';
import { type Session, sessionStore, storeSession } from './session.ts';

/** Set while the dialog is open. */
const answerStore = new ObservableStore<((isConfirmed: boolean) => void) | undefined>(undefined);

export const needsPassword = (error: unknown): boolean =>
  error instanceof HoldfastError && refusalIn(error.publicDetails)?.code === 'fresh_session_required';

/** Makes the session fresh. Rejects if the user backs out. */
export async function askForPassword(): Promise<void> {
  const isConfirmed = await new Promise<boolean>((answer) => answerStore.set(answer));
  answerStore.set(undefined);
  if (!isConfirmed) throw new HoldfastError('aborted', t('Nothing was changed.'));
}

/** Sends a request. If the shop wants the password for it, asks for that and sends it again. */
export async function withFreshSession<Result>(send: () => Promise<Result>): Promise<Result> {
  try {
    return await send();
  } catch (error) {
    if (!needsPassword(error)) throw error;
  }
  await askForPassword();
  return send();
}

export function PasswordDialog({ session }: { readonly session: Session }) {
  const answer = useStore(answerStore);
  // A request that waits here must not be sent for the next user of this browser.
  useEffect(() => () => answerStore.value?.(false), []);
  if (answer === undefined) return null;

  const confirm = async ({ password = '' }: FormValues): Promise<void> => {
    const { token, user_id: userId } = await anonymousAuthenApi.signIn({
      username: session.username,
      password,
    });
    const isSameUser = userId === sessionStore.value?.userId;
    if (isSameUser) storeSession({ ...session, token });
    answer(isSameUser);
  };
  return (
    <Modal title={t('Confirm that it is you')} close={() => answer(false)}>
      <Form send={confirm}>
        <p>{t('Enter your password again to do this.')}</p>
        <FormField label={t('Password')} name="password" type="password" autoComplete="current-password" />
        <SubmitButton>{t('Confirm password')}</SubmitButton>
      </Form>
    </Modal>
  );
}
