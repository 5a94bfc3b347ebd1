import type { ReactNode } from 'react';
import { BookingPage } from '../booking/book.tsx';
import { lazyComponent } from '../controls/lazy.tsx';
import { LegalPage } from '../shop/legal.tsx';
import { WithShop } from '../shop/shop.tsx';

const LinkPage = lazyComponent(() => import('../entrance/link-page.tsx').then((page) => page.LinkPage));
const VisitPage = lazyComponent(() => import('../visits/visit.tsx').then((page) => page.VisitPage));
const WaitingPage = lazyComponent(() => import('../visits/waiting.tsx').then((page) => page.WaitingPage));

/** The pages that need no account. It returns undefined for a path that it does not know. */
export function publicPageAt(path: string, token: string | undefined): ReactNode {
  const [, place, part] = path.split('/');
  if (place === 'link') return <LinkPage token={token ?? ''} />;
  if (place === 'privacy' || place === 'imprint') return <LegalPage kind={place} />;
  if (place === 'book')
    return (
      <WithShop>
        <BookingPage barberId={Number(part)} />
      </WithShop>
    );
  if (place === 'visit')
    return (
      <WithShop>
        <VisitPage id={Number(part)} token={token} />
      </WithShop>
    );
  if (place === 'waiting')
    return (
      <WithShop>
        <WaitingPage id={Number(part)} token={token} />
      </WithShop>
    );
  return undefined;
}
