import { translatable } from '../../languages/source.ts';
import { lazyComponent } from '../controls/lazy.tsx';
import { Link } from '../controls/link.tsx';
import { currentRoute } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import type { Session } from '../session/session.ts';
import { PageHeading } from '../shop/title.tsx';
import { DaysOff } from './blocks.tsx';
import { ShopDetails } from './details.tsx';
import { ShopLinks } from './links.tsx';
import { ShopLook } from './look.tsx';
import { MailAndAccess } from './mail-and-access.tsx';
import { OnlineReadiness } from './readiness.tsx';
import { ShopServices } from './services.tsx';
import { ShopTeam } from './team.tsx';
import { ShopTexts } from './texts.tsx';
import { NextStep } from './warnings.tsx';

const Transfer = lazyComponent<object>(() =>
  import('../transfer/transfer.tsx').then((page) => page.Transfer),
);

const tabs = [
  { path: '/shop', name: translatable('Details'), Content: ShopDetails },
  { path: '/shop/services', name: translatable('Services'), Content: ShopServices },
  { path: '/shop/team', name: translatable('Team'), Content: ShopTeam },
  { path: '/shop/closed', name: translatable('Days off'), Content: DaysOff },
  { path: '/shop/look', name: translatable('Look and legal'), Content: ShopLook },
  { path: '/shop/links', name: translatable('Links'), Content: ShopLinks },
  { path: '/shop/access', name: translatable('Mail and access'), Content: MailAndAccess },
  { path: '/shop/texts', name: translatable('Text messages'), Content: ShopTexts },
  { path: '/shop/data', name: translatable('Import and export'), Content: Transfer },
  { path: '/shop/online', name: translatable('Ready to go online?'), Content: OnlineReadiness },
] as const;

/** The owner's settings. */
export function ShopPage({ session }: { readonly session: Session }) {
  const route = useStore(currentRoute);
  const current = tabs.find(({ path }) => path === route) ?? tabs[0];
  return (
    <div className="sheet stack">
      <PageHeading>{t('Your shop')}</PageHeading>
      <nav className="tabs" aria-label={t('Settings')}>
        {tabs.map(({ path, name }) => (
          <Link key={path} to={path} aria-current={path === current.path ? 'page' : undefined}>
            {t(name)}
          </Link>
        ))}
      </nav>
      <NextStep session={session} />
      <current.Content />
    </div>
  );
}
