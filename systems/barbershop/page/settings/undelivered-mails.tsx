import type { UndeliveredMail } from '../../contracts/mails.ts';
import { ActionButton } from '../controls/actions.tsx';
import { Link } from '../controls/link.tsx';
import { t } from '../foundation/language.ts';
import { staffProblemError, staffProblemMessage } from '../foundation/staff-problems.ts';
import { ObservableStore, useStore } from '../foundation/store.ts';
import { patientAuthenApi, patientBookingApi } from '../session/clients.ts';
import { whenText } from '../shop/shop-format.ts';

const senders = { authen: patientAuthenApi, booking: patientBookingApi };
type ListedMail = UndeliveredMail & { readonly sender: keyof typeof senders };

export const undeliveredMailStore = new ObservableStore<readonly ListedMail[]>([]);

export async function reloadUndeliveredMails(): Promise<void> {
  const mailsOf = async (sender: ListedMail['sender']): Promise<ListedMail[]> =>
    (await senders[sender].undeliveredMails()).map((mail) => ({ ...mail, sender }));
  const mails = (await Promise.all([mailsOf('authen'), mailsOf('booking')])).flat();
  undeliveredMailStore.set(mails.sort((one, other) => other.failed_at.localeCompare(one.failed_at)));
}

async function resend({ sender, id }: ListedMail): Promise<void> {
  const { problem, problem_details: details } = await senders[sender].resendMail({ id });
  if (problem !== null) throw staffProblemError(problem, details);
  await reloadUndeliveredMails();
}

const dismiss = ({ sender, id }: ListedMail): Promise<void> =>
  senders[sender].dismissMail({ id }).then(reloadUndeliveredMails);

export function UndeliveredMails() {
  const mails = useStore(undeliveredMailStore);
  if (mails.length === 0) return null;
  return (
    <>
      <h2>{t('Undelivered mails')}</h2>
      <ul className="rows">
        {mails.map((mail) => (
          <li key={`${mail.sender} ${mail.id}`}>
            <div className="summary">
              <b>{mail.subject}</b>
              <p>
                {t('Recipient:')}{' '}
                {mail.customer_id === undefined ? (
                  mail.to || t('a guest whose request has lapsed')
                ) : (
                  <Link to={`/customers/${mail.customer_id}`}>{mail.to}</Link>
                )}
              </p>
              <p>{staffProblemMessage(mail.problem, mail.problem_details)}</p>
              <small>
                {t('First tried on {when}.', { when: whenText(mail.failed_at) })}{' '}
                {mail.is_retried ? t('The shop keeps trying.') : t('The shop has stopped trying.')}
              </small>
            </div>
            <div className="buttons">
              <ActionButton run={() => resend(mail)}>{t('Send again')}</ActionButton>
              <ActionButton run={() => dismiss(mail)}>{t('Discard')}</ActionButton>
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}
