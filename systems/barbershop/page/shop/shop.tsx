import { type ReactNode, useState } from 'react';
import type { Shop } from '../../contracts/shop.ts';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { BarberPoleSpinner } from '../controls/pole.tsx';
import { ObservableStore, useStore } from '../foundation/store.ts';
import { anonymousBookingApi } from '../session/clients.ts';

const shopStore = new ObservableStore<{ readonly value: Shop | undefined; readonly hasFailed: boolean }>({
  value: undefined,
  hasFailed: false,
});

/** Loads the shop's settings, services and barbers. After a failure the earlier ones stay. */
export async function reloadShop(): Promise<void> {
  const value = await anonymousBookingApi.shop().catch(() => undefined);
  if (value !== undefined) applyFace(value.face);
  shopStore.set({ value: value ?? shopStore.value.value, hasFailed: value === undefined });
}

const defaultName = 'Barbershop';
const icon = document.querySelector('link[rel=icon]') as HTMLLinkElement;
const defaultIcon = icon.href;

function applyFace({ colour, logo_path: logoPath }: Shop['face']): void {
  const root = document.documentElement;
  root.toggleAttribute('data-coloured', colour !== null);
  root.style.setProperty('--brand', colour?.chosen ?? null);
  root.style.setProperty('--on-brand', colour?.text ?? null);

  const iconUrl = new URL(logoPath ?? defaultIcon, location.href).href;
  if (icon.href !== iconUrl) icon.href = iconUrl;
}

export const useShopState = () => useStore(shopStore);

export const shopSettings = (): Shop['settings'] | undefined => shopStore.value.value?.settings;

export const shopClock = (): Shop['clock'] | undefined => shopStore.value.value?.clock;

/** Returns the shop to a component inside `WithShop`. */
export const useShop = (): Shop => useShopState().value as Shop;

export function WithShop({ children }: { readonly children: ReactNode }) {
  const state = useShopState();
  if (state.value !== undefined) return children;
  return (
    <div className="sheet">
      <LoadingPlaceholder loaded={{ ...state, reload: reloadShop }} />
    </div>
  );
}

export function Brand() {
  const { value: shop, hasFailed } = useShopState();
  const logoPath = shop?.face.logo_path;
  // A logo's width is unknown until it has loaded, so it would push the name aside.
  const [isLogoSettled, setLogoSettled] = useState(false);
  const settle = (): void => setLogoSettled(true);
  if (shop === undefined && !hasFailed) return <p className="brand" />;

  return (
    <p className="brand">
      {logoPath ? <img src={logoPath} alt="" onLoad={settle} onError={settle} /> : <BarberPoleSpinner />}
      {(!logoPath || isLogoSettled) && <span>{shop?.settings.name ?? defaultName}</span>}
    </p>
  );
}
