import { Fragment, useEffect } from 'react';
import { lazyComponent } from '../controls/lazy.tsx';
import { currentFragment, currentRoute } from '../foundation/address.ts';
import { messageStore } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import { sessionStore } from '../session/session.ts';
import { DataGoneWarning } from '../shop/data-gone.tsx';
import { reloadShop, useShopState } from '../shop/shop.tsx';
import { Frame } from './frame.tsx';
import { publicPageAt } from './routes.tsx';

const SignedOutPage = lazyComponent<object>(() =>
  import('../entrance/entrance.tsx').then((page) => page.SignedOutPage),
);
const SignedIn = lazyComponent(() => import('./signed-in.tsx').then((pages) => pages.SignedIn));

export function App() {
  // A new language renders every component again.
  useStore(messageStore);
  const session = useStore(sessionStore);
  const path = useStore(currentRoute);
  const token = useStore(currentFragment) || undefined;
  const { value: shop, hasFailed } = useShopState();
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page starts with the shop as it is now.
  useEffect(() => void reloadShop(), [path]);

  const publicPage = publicPageAt(path, token);
  const page = publicPage && <Fragment key={`${path}#${token}`}>{publicPage}</Fragment>;
  if (session !== undefined)
    return (
      <SignedIn key={session.userId} session={session}>
        {page}
      </SignedIn>
    );
  // Without a link's token, only an account opens a visit.
  const needsAccount = path.startsWith('/visit/') && token === undefined;
  if (page !== undefined && !needsAccount) return <Frame visitor="guest">{page}</Frame>;

  if (shop === undefined && !hasFailed) return null;
  if (path === '/' && shop?.is_set_up)
    return <Frame visitor="guest">{publicPageAt('/book', undefined)}</Frame>;
  return (
    <Frame visitor="guest" notices={<DataGoneWarning />}>
      <SignedOutPage />
    </Frame>
  );
}
