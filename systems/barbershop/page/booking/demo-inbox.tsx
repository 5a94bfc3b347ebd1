import type { ReactNode } from 'react';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';

/** The gateway redirects its root to the console's front page, if there is one, and the fragment survives. */
const inboxHref = '/#barbershop/demo';

const hasFrontPage = async (): Promise<boolean> =>
  (await fetch(inboxHref, { method: 'HEAD', redirect: 'manual' })).type === 'opaqueredirect';

/** Says where the mails of a demo without a mail server are. */
export function DemoInboxHint(): ReactNode {
  const hasInbox = useAsyncValue(hasFrontPage).value;
  return (
    <small>
      {t('This demo sends no real mail.')}{' '}
      {hasInbox === true && <a href={inboxHref}>{t("Open the demo's inbox")}</a>}
      {hasInbox === false && t('Its mails are files in the folder that the terminal names.')}
    </small>
  );
}
