import { translatable } from '../../languages/source.ts';
import { ConfirmButton } from '../controls/actions.tsx';
import { Checkbox, Form, FormField, type FormValues, SubmitButton } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { staffProblemError } from '../foundation/staff-problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { authenApi, patientBookingApi } from '../session/clients.ts';
import { withFreshSession } from '../session/fresh-session.tsx';
import { reloadShop, useShop } from '../shop/shop.tsx';
import { UndeliveredMails } from './undelivered-mails.tsx';

const mailTexts = {
  smtp: translatable('Mail is on.'),
  folder: translatable(
    'The demo sends no mails. It writes them to the folder "mail" in its data folder, .holdfast.',
  ),
  off: translatable(
    'Mail is off, so guests cannot book. To turn it on, start the shop with SMTP_URL and MAIL_FROM.',
  ),
};

export function MailAndAccess() {
  const { mail, mode, public_url: publicUrl } = useShop();
  return (
    <>
      <UndeliveredMails />
      <h2>{t('Mail')}</h2>
      <p>{t(mailTexts[mail])}</p>
      {mail !== 'off' && (
        <Form send={sendTestMail} savedText={t('The test mail is on its way.')}>
          <FormField label={t('Send a test mail to')} name="email" type="email" />
          <SubmitButton>{t('Send test mail')}</SubmitButton>
        </Form>
      )}
      <h2>{t('Address')}</h2>
      <p>
        {t('Every link starts with {url}. If customers reach you elsewhere, set PUBLIC_URL.', {
          url: publicUrl,
        })}
      </p>
      <h2>{mode === 'open' ? t('The shop is open') : t('The shop is managed')}</h2>
      {mode === 'open' ? (
        <SwitchToManaged />
      ) : (
        <div className="heading">
          <p>{t('Barbers join only by your invitation.')}</p>
          <ConfirmButton
            label={t('Switch to open')}
            yes={t('Yes, switch to open')}
            run={() => withFreshSession(() => authenApi.setMode({ mode: 'open' })).then(reloadShop)}
          >
            {t('Anybody can then sign up as a barber and overwrite ratings.')}{' '}
            {t('This is meant for demonstrations.')}
          </ConfirmButton>
        </div>
      )}
    </>
  );
}

async function sendTestMail({ email = '' }: FormValues): Promise<void> {
  const { problem, problem_details: details } = await patientBookingApi.testMail({ email });
  if (problem !== null) throw staffProblemError(problem, details);
}

function SwitchToManaged() {
  const loaded = useAsyncValue(authenApi.team);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const barbers = loaded.value.staff.filter((member) => !member.is_owner && !member.has_left);
  return (
    <Form
      send={(ticked) =>
        authenApi
          .setMode({ mode: 'managed', keep_barber_ids: Object.keys(ticked).map(Number) })
          .then(reloadShop)
      }
    >
      <p>{t('In a managed shop barbers join only by your invitation.')} </p>
      <p>
        {t('Tick those who work for you.')}{' '}
        {t("The others, and the demo's users, can no longer sign in or be booked.")}{' '}
        {t('Their bookings stay in the calendar.')}
      </p>
      {barbers.map(({ id, name, is_trusted: isTrusted }) => (
        <Checkbox key={id} name={`${id}`} defaultChecked={isTrusted}>
          {name}
        </Checkbox>
      ))}
      <SubmitButton>{t('Switch to managed')}</SubmitButton>
    </Form>
  );
}
