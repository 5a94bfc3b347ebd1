import type { ReactNode } from 'react';
import type { Shop } from '../contracts/shop.ts';
import { LoadingPlaceholder } from './notice.tsx';
import { BarberPoleSpinner } from './pole.tsx';
import { anonymousBookingApi } from './session/clients.ts';
import { ObservableStore, useStore } from './store.ts';

const shopStore = new ObservableStore<{ readonly value: Shop | undefined; readonly hasFailed: boolean }>({
  value: undefined,
  hasFailed: false,
});

/** Loads the shop's settings, services and barbers. After a failure the earlier ones stay. */
export async function reloadShop(): Promise<void> {
  const value = await anonymousBookingApi.shop().catch(() => undefined);
  shopStore.set({ value: value ?? shopStore.value.value, hasFailed: value === undefined });
}

export const useShopState = () => useStore(shopStore);

export const shopSettings = (): Shop['settings'] | undefined => shopStore.value.value?.settings;

/** Returns the shop to a component inside `WithShop`. */
export const useShop = (): Shop => useShopState().value as Shop;

export function WithShop({ children }: { readonly children: ReactNode }) {
  const state = useShopState();
  if (state.value !== undefined) return children;
  return (
    <div className="sheet">
      <LoadingPlaceholder what="the shop" loaded={{ ...state, reload: reloadShop }} />
    </div>
  );
}

export function Brand() {
  return (
    <p className="brand">
      <BarberPoleSpinner /> {useShopState().value?.settings.name ?? 'Barbershop'}
    </p>
  );
}
