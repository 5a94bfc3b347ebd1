import { DateTime } from 'luxon';
import type { ReactNode } from 'react';
import type { Readiness, Shop } from '../../contracts/shop.ts';
import { t } from '../language.ts';
import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { bookingApi } from '../session/clients.ts';
import { useShop } from '../shop.tsx';
import { useStore } from '../store.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { undeliveredMailStore } from './undelivered-mails.tsx';

interface Check {
  readonly title: string;
  /** How things are. */
  readonly finding: string;
  /** What to do, if anything is missing. */
  readonly remedy: ReactNode;
}

/** Tells the owner what is missing before the shop goes online, and how to mend it. */
export function OnlineReadiness() {
  const shop = useShop();
  const undelivered = useStore(undeliveredMailStore);
  const loaded = useAsyncValue(bookingApi.readiness, limits.appointmentsRefreshMs);
  const { value: readiness } = loaded;
  if (readiness === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const checks = [
    addressCheck(readiness, shop),
    proxyCheck(readiness),
    mailCheck(readiness, undelivered.length),
    legalCheck(shop),
    backupCheck(readiness),
  ];
  return (
    <>
      <h2>{t('Ready to go online?')}</h2>
      <p>
        {t('Settings in capital letters go into the file .env. Start the shop again after changing it.')}
      </p>
      <ul className="rows readiness">
        {checks.map(({ title, finding, remedy }) => (
          <li key={title} data-missing={remedy ? true : undefined}>
            <h3>{title}</h3>
            <b>{remedy ? t('To do') : t('Ready')}</b>
            <p>
              {finding} {remedy}
            </p>
          </li>
        ))}
      </ul>
    </>
  );
}

const addressCheck = (readiness: Readiness, { public_url: url }: Shop): Check => ({
  title: t('Public address'),
  finding: t('Every link starts with {url}.', { url }),
  remedy:
    !readiness.is_address_public &&
    t('Set PUBLIC_URL to the https:// address at which customers reach you.'),
});

function proxyCheck({ untrusted_proxy: address }: Readiness): Check {
  const title = t('Web server');
  if (address === null)
    return {
      title,
      finding: t('No request has come through an untrusted proxy since the shop started.'),
      remedy: null,
    };
  return {
    title,
    finding: t('{address} forwards requests but is not trusted, so its visitors all share one limit.', {
      address,
    }),
    remedy: t('If that is your own web server, add it to HOLDFAST_TRUSTED_PEERS.'),
  };
}

function mailCheck({ mail }: Readiness, count: number): Check {
  const title = t('Mail');
  if (mail === 'off')
    return {
      title,
      finding: t('Mail is off: guests cannot book, and nobody gets mails.'),
      remedy: t('Set SMTP_URL and MAIL_FROM.'),
    };
  if (mail === 'unprotected')
    return {
      title,
      finding: t('Mails and their password could travel unencrypted.'),
      remedy: t('Add ?requireTLS=true to the end of SMTP_URL.'),
    };
  if (count > 0)
    return {
      title,
      finding: t('{count, plural, one {A mail was} other {# mails were}} not delivered.', { count }),
      remedy: <Link to="/shop/access">{t('See why')}</Link>,
    };

  const finding =
    mail === 'local'
      ? t('The mail server is on this computer.')
      : t('The connection to the mail server is encrypted.');
  return { title, finding, remedy: null };
}

function legalCheck({ face }: Shop): Check {
  const missing = [
    !face.has_privacy && t('The privacy notice is missing.'),
    !face.has_imprint && t('The imprint is missing.'),
  ].filter(Boolean);
  return {
    title: t('Legal texts'),
    finding: missing.join(' ') || t('The privacy notice and the imprint are published.'),
    remedy: missing.length > 0 && <Link to="/shop/look">{t('Change this')}</Link>,
  };
}

function backupCheck({
  last_backup_at: at,
  is_backup_recent: isRecent,
  needs_database_dump: needsDump,
}: Readiness): Check {
  const age = at && DateTime.fromISO(at).toRelative();
  const findings = [age ? t('The last backup was made {age}.', { age }) : t('No backup is recorded.')];
  if (needsDump) findings.push(t('PostgreSQL also needs pg_dump, which this page cannot check.'));
  return {
    title: t('Backup'),
    finding: findings.join(' '),
    remedy:
      !isRecent &&
      t('Run this every day, with your data folder: {command}', {
        command: 'npx holdfast --data ../my-shop backup ../shop-backup.tgz --yes',
      }),
  };
}
