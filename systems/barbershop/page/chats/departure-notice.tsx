import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousAuthenApi } from '../session/clients.ts';
import { useShopState } from '../shop/shop.tsx';

const listEmployees = () => anonymousAuthenApi.barbers({});

/** Tells a customer that their barber has left, because the chat stays open. */
export function DepartureNotice({ barberId }: { readonly barberId: number | undefined }) {
  const employees = useAsyncValue(listEmployees).value;
  const shop = useShopState().value;
  if (barberId === undefined || employees === undefined || shop === undefined) return null;

  const isOnStaff = [...employees, ...shop.barbers].some(({ id }) => id === barberId);
  return isOnStaff ? null : (
    <p>{t('This barber no longer takes appointments here, and may not read your messages.')}</p>
  );
}
