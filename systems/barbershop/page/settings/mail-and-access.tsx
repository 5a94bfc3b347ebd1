import { HoldfastError } from 'holdfast/client';
import { ConfirmButton, CopyField } from '../actions.tsx';
import { Checkbox, Form, FormField, type FormValues, SubmitButton } from '../form.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { authenApi, patientBookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { UndeliveredMails } from './undelivered-mails.tsx';

const mailTexts = {
  smtp: 'Mail is on.',
  folder: 'The demo sends no mails. It writes them to the folder "mail" in its data folder, .holdfast.',
  off:
    'Mail is off, and with it guest booking, confirmations, mailed reminders, the waiting list ' +
    'and forgotten passwords. To turn it on, start the shop with SMTP_URL and MAIL_FROM.',
};

export function MailAndAccess() {
  const { mail, mode, public_url: publicUrl } = useShop();
  return (
    <>
      <UndeliveredMails />
      <h2>Mail</h2>
      <p>{mailTexts[mail]}</p>
      {mail !== 'off' && (
        <Form send={sendTestMail} savedText="The test mail is on its way.">
          <FormField label="Send a test mail to" name="email" type="email" />
          <SubmitButton>Send test mail</SubmitButton>
        </Form>
      )}
      <h2>Address</h2>
      <CopyField label="Your booking page" url={`${publicUrl}/barbershop/book`} />
      <p>
        Every link in a mail or an invitation starts with {publicUrl}. If customers reach you elsewhere,
        start the shop with PUBLIC_URL.
      </p>
      <h2>The shop is {mode}</h2>
      {mode === 'open' ? (
        <SwitchToManaged />
      ) : (
        <div className="heading">
          <p>Barbers join only by your invitation.</p>
          <ConfirmButton
            label="Switch to open"
            run={() => authenApi.setMode({ mode: 'open' }).then(reloadShop)}
          >
            Anybody can then sign up as a barber and overwrite ratings. This is meant for demonstrations.
          </ConfirmButton>
        </div>
      )}
    </>
  );
}

async function sendTestMail({ email = '' }: FormValues): Promise<void> {
  const { problem } = await patientBookingApi.testMail({ email });
  if (problem !== null) throw new HoldfastError('aborted', problem);
}

function SwitchToManaged() {
  const loaded = useAsyncValue(authenApi.team);
  if (loaded.value === undefined) return <LoadingPlaceholder what="the team" loaded={loaded} />;

  const barbers = loaded.value.staff.filter((member) => !member.is_owner && !member.has_left);
  return (
    <Form
      send={(ticked) =>
        authenApi
          .setMode({ mode: 'managed', keep_barber_ids: Object.keys(ticked).map(Number) })
          .then(reloadShop)
      }
    >
      <p>
        In a managed shop barbers join only by your invitation. Tick those who work for you. The others, and
        the demo's users, can no longer sign in or be booked. Their bookings stay in the calendar.
      </p>
      {barbers.map(({ id, name, is_trusted: isTrusted }) => (
        <Checkbox key={id} name={`${id}`} defaultChecked={isTrusted}>
          {name}
        </Checkbox>
      ))}
      <SubmitButton>Switch to managed</SubmitButton>
    </Form>
  );
}
