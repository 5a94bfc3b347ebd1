import type { Access, Regular } from '../../contracts/visits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';

/** Resolves to the guest whom this device remembers, or to null. Booking works without knowing that. */
export async function loadRegular(): Promise<Regular | null> {
  if (sessionStore.value !== undefined) return null;
  return anonymousBookingApi.regular().then(
    ({ regular }) => regular,
    () => null,
  );
}

export function ForgetDeviceButton({ done }: { readonly done: () => void }) {
  return (
    <ActionButton className="plain" run={() => anonymousBookingApi.forgetDevice().then(done)}>
      {t('Forget this device')}
    </ActionButton>
  );
}

/** Offers the holder of a confirmed booking's link to remember them. */
export function RememberDevice({ access, name }: { readonly access: Access; readonly name: string }) {
  const { value: regular, reload } = useAsyncValue(loadRegular);
  if (regular === undefined || sessionStore.value !== undefined) return null;

  const isRemembered = regular?.name === name;
  return (
    <div className="stack afterword">
      <p role="status">
        {isRemembered
          ? t('This device can book for {name} without a mail to confirm.', { name })
          : t('Is this your own device? Then book next time without a form or a mail to confirm.')}
      </p>
      {isRemembered ? (
        <ForgetDeviceButton done={reload} />
      ) : (
        <ActionButton className="plain" run={() => anonymousBookingApi.rememberGuest(access).then(reload)}>
          {t('Remember me on this device')}
        </ActionButton>
      )}
    </div>
  );
}
