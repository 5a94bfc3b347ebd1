import { DateTime } from 'luxon';
import type { ReactNode } from 'react';
import type { FailingCalendar } from '../../contracts/private-calendars.ts';
import type { Readiness, Shop } from '../../contracts/shop.ts';
import type { TextOverview } from '../../contracts/texts.ts';
import { Link } from '../controls/link.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { staffProblemMessage } from '../foundation/staff-problems.ts';
import { useStore } from '../foundation/store.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { textApi } from '../session/text-clients.ts';
import { useShop } from '../shop/shop.tsx';
import { calendarProblemText, privateCalendarApi } from './private-calendars.tsx';
import { undeliveredMailStore } from './undelivered-mails.tsx';

interface Check {
  readonly title: string;
  /** Needed if the title may occur twice. */
  readonly key?: string;
  /** How things are. */
  readonly finding: string;
  /** What to do, if anything is missing. */
  readonly remedy: ReactNode;
  /** How to check it, unless it has been seen to work. */
  readonly test?: ReactNode;
}

/** Tells the owner what is missing before the shop goes online, and how to mend it. */
export function OnlineReadiness() {
  const shop = useShop();
  const undelivered = useStore(undeliveredMailStore);
  const loaded = useAsyncValue(bookingApi.readiness, limits.appointmentsRefreshMs);
  const { value: calendars = [] } = useAsyncValue(
    privateCalendarApi.failingCalendars,
    limits.appointmentsRefreshMs,
  );
  const { value: texts } = useAsyncValue(textApi.texts);
  const { value: readiness } = loaded;
  if (readiness === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const checks = [
    addressCheck(readiness, shop),
    proxyCheck(readiness, shop),
    mailCheck(readiness, undelivered.length),
    ...textChecks(texts),
    ...calendars.map(calendarCheck),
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
        {checks.map(({ title, finding, remedy, test, key = title }) => (
          <li key={key} data-missing={remedy ? true : undefined}>
            <h3>{title}</h3>
            <b>{verdictOf({ remedy, test })}</b>
            <p>
              {finding} {remedy || test}
            </p>
          </li>
        ))}
      </ul>
    </>
  );
}

function verdictOf({ remedy, test }: Pick<Check, 'remedy' | 'test'>): string {
  if (remedy) return t('To do');
  return test ? t('Not checked yet') : t('Ready');
}

const addressCheck = (readiness: Readiness, { public_url: url }: Shop): Check => ({
  title: t('Public address'),
  finding: t('Every link starts with {url}.', { url }),
  remedy:
    !readiness.is_address_public &&
    t('Set PUBLIC_URL to the https:// address at which customers reach you.'),
  test: location.origin !== url && t('To check it, open this page at your public address.'),
});

function proxyCheck(readiness: Readiness, { public_url: url }: Shop): Check {
  const title = t('Web server');
  const { untrusted_proxy: address } = readiness;
  if (address !== null)
    return {
      title,
      finding: t('{address} forwards requests but is not trusted, so its visitors all share one limit.', {
        address,
      }),
      remedy: t('If that is your own web server, add it to HOLDFAST_TRUSTED_PEERS.'),
    };
  if (readiness.is_request_forwarded)
    return { title, finding: t('Your web server passes on the addresses of visitors.'), remedy: null };

  const isAtPublicAddress = readiness.is_address_public && location.origin === url;
  return {
    title,
    finding: t('No web server has passed on your address. Without that, all visitors share one limit.'),
    remedy: isAtPublicAddress && t('Have your web server send the header X-Forwarded-For.'),
    test: t('To check it, open this page at your public address.'),
  };
}

function mailCheck({ mail, mail_test: tested }: Readiness, count: number): Check {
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

  const testLink = <Link to="/shop/access">{t('Send test mail')}</Link>;
  if (tested?.is_sent === false)
    return { title, finding: t('The last test mail failed.'), remedy: testLink };
  if (tested === null)
    return {
      title,
      finding: t('No test mail has been sent with these settings.'),
      remedy: null,
      test: testLink,
    };

  const route =
    mail === 'local'
      ? t('The mail server is on this computer.')
      : t('The connection to the mail server is encrypted.');
  return { title, finding: `${t('The mail server took the last test mail.')} ${route}`, remedy: null };
}

/** Texts are optional, so they are listed only if they are set up and cannot be sent. */
function textChecks(texts: TextOverview | undefined): Check[] {
  if (!texts?.is_set_up || texts.problem === null) return [];
  return [
    {
      title: t('Text messages'),
      finding: t('No text is sent.'),
      remedy: staffProblemMessage(texts.problem, texts.problem_details),
    },
  ];
}

const calendarCheck = (calendar: FailingCalendar): Check => ({
  key: `calendar ${calendar.id}`,
  title: t('Private calendar of {name}', { name: calendar.barber }),
  finding: calendarProblemText(calendar),
  remedy: <Link to={`/hours/${calendar.employee_id}`}>{t('Change this')}</Link>,
});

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

function backupCheck(readiness: Readiness): Check {
  const { last_backup_at: at, is_backup_recent: isRecent, holdfast_command: holdfast } = readiness;
  const age = at && DateTime.fromISO(at).toRelative();
  const finding = age ? t('The last backup was made {age}.', { age }) : t('No backup is recorded.');
  return {
    title: t('Backup'),
    finding,
    remedy:
      !isRecent &&
      t('Run this every day, with your data folder: {command}', {
        command: `${holdfast} --data ../my-shop backup ../shop-backup.tgz --yes`,
      }),
  };
}
