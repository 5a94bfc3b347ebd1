import type { Relative } from '../../contracts/visits.ts';
import { Checkbox, Form, type FormValues, SubmitButton } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { authenApi, bookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { PageHeading } from '../shop/title.tsx';
import { SignIn } from './entrance.tsx';

interface ConfirmEmailProps {
  readonly token: string;
  readonly email: string;
}

export function ConfirmEmail(props: ConfirmEmailProps) {
  if (useStore(sessionStore) === undefined)
    return <SignIn reason={t('Sign in to confirm your email address.')} />;
  return <ConfirmationForm {...props} />;
}

/** The account's present address, and the others whose bookings it manages there. */
async function loadFormerAddress(): Promise<{ former: string | null; relatives: Relative[] }> {
  const { verified } = await authenApi.email();
  return { former: verified, relatives: verified === null ? [] : await bookingApi.myRelatives() };
}

const fieldOf = ({ id }: Relative): string => `follows_${id}`;

function ConfirmationForm({ token, email }: ConfirmEmailProps) {
  const loaded = useAsyncValue(loadFormerAddress);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const { former } = loaded.value;
  const relatives = former === email ? [] : loaded.value.relatives;

  async function confirm(fields: FormValues): Promise<void> {
    const staying = relatives.filter((relative) => !(fieldOf(relative) in fields));
    await authenApi.verifyEmail({ token, staying_ids: staying.map(({ id }) => id) });
    navigate('/account', { replace: true });
  }

  return (
    <Form send={confirm}>
      <PageHeading>{t('Confirm your email address')}</PageHeading>
      <p>
        {t('{email} is added to your account, with any bookings that you made with it as a guest.', {
          email,
        })}
      </p>
      {relatives.length > 0 && (
        <fieldset>
          <legend>{t('Who moves to the new address with you?')}</legend>
          {relatives.map((relative) => (
            <Checkbox key={relative.id} name={fieldOf(relative)} defaultChecked>
              {relative.name}
            </Checkbox>
          ))}
          <small>
            {t('We mail you new links for their bookings.')}{' '}
            {t('Anybody whom you untick keeps {email} and their links, and leaves your account.', {
              email: former ?? '',
            })}
          </small>
        </fieldset>
      )}
      <SubmitButton>{t('Confirm address')}</SubmitButton>
    </Form>
  );
}
