import { useState } from 'react';
import type { StaffMember } from '../../contracts/access.ts';
import { ActionButton, ConfirmButton, CopyField } from '../controls/actions.tsx';
import { Form, FormField, SubmitButton } from '../controls/form.tsx';
import { Link } from '../controls/link.tsx';
import { Modal } from '../controls/modal.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { authenApi, bookingApi } from '../session/clients.ts';
import { requestDeletion } from '../session/deletion.ts';
import { askForPassword, withFreshSession } from '../session/fresh-session.tsx';
import { reloadShop, useShop } from '../shop/shop.tsx';
import { dayText } from '../shop/shop-format.ts';
import { saveChange } from './collisions.tsx';

export function ShopTeam() {
  const { mail } = useShop();
  const loaded = useAsyncValue(authenApi.team, limits.appointmentsRefreshMs);
  const { value: team, reload } = loaded;
  if (team === undefined) return <LoadingPlaceholder loaded={loaded} />;

  return (
    <>
      <h2>{t('Team')}</h2>
      <ul className="rows">
        {team.staff.map((member) => (
          <Member key={member.id} member={member} changed={reload} />
        ))}
      </ul>
      <h2>{t('Invite a barber')}</h2>
      <Form
        send={({ email }) =>
          withFreshSession(() => authenApi.invite({ email: email || undefined })).then(reload)
        }
      >
        <p>{t('An invitation is a link for one person, which you can copy and send.')}</p>
        {mail !== 'off' && (
          <FormField label={t('Also mail it to (optional)')} name="email" type="email" required={false} />
        )}
        <SubmitButton>{t('Create invitation')}</SubmitButton>
      </Form>
      <ul className="rows">
        {team.invitations.map(({ id, email, url, expires_at: expiresAt }) => (
          <li key={id}>
            <InvitationLink email={email} url={url} reload={reload} />
            <small>{t('Works until {day}', { day: dayText(expiresAt) })}</small>
            <ActionButton run={() => authenApi.revokeInvitation({ id }).then(reload)}>
              {t('Revoke')}
            </ActionButton>
          </li>
        ))}
      </ul>
    </>
  );
}

function Member({ member, changed }: { readonly member: StaffMember; readonly changed: () => void }) {
  const { id, name, is_owner: isOwner } = member;
  const { barbers, mode } = useShop();
  const isBookable = barbers.some((barber) => barber.id === id);
  const depart = (): Promise<void> =>
    saveChange((resolution) => bookingApi.depart({ ...resolution, id })).finally(changed);
  if (member.has_left) {
    return (
      <li>
        <p>
          {name} <small>{t('has left')}</small>
        </p>
        <div className="buttons">
          <ActionButton
            run={() =>
              withFreshSession(() => authenApi.reinstate({ id }))
                .then(changed)
                .then(reloadShop)
            }
          >
            {t('Bring back')}
          </ActionButton>
          {mode === 'managed' && (
            <ConfirmButton
              label={t('Delete account')}
              yes={t('Yes, delete account')}
              run={() => requestDeletion({ id }).then(changed)}
            >
              {t('This deletes the name, the address and the chats of {name}.', { name })}{' '}
              {t('Past visits stay in the books without a name.')}
            </ConfirmButton>
          )}
        </div>
      </li>
    );
  }

  return (
    <li>
      <p>
        <b>{name}</b>
        <br />
        <small>
          {isOwner ? t('Owner') : t('Barber')} · {isBookable ? t('can be booked') : t('no working hours')}
        </small>
      </p>
      <div className="buttons">
        <Link to={`/hours/${id}`}>
          {t('Working hours')}
          <span className="aside"> {t('of {name}', { name })}</span>
        </Link>
        {!isOwner && <PasswordLinkButton userId={id} />}
        {!isOwner && (
          <ConfirmButton label={t('Remove')} yes={t('Yes, remove')} run={depart}>
            {t('{name} can no longer sign in or be booked.', { name })}{' '}
            {t('Past visits stay, and you decide about upcoming ones next.')}
          </ConfirmButton>
        )}
        {isOwner && isBookable && (
          <ConfirmButton label={t('Stop bookings')} yes={t('Yes, stop bookings')} run={depart}>
            {t('{name} stays the owner, and can no longer be booked.', { name })}
          </ConfirmButton>
        )}
      </div>
    </li>
  );
}

export function PasswordLinkButton({ userId }: { readonly userId: number }) {
  const [url, setUrl] = useState<string>();
  return (
    <>
      <ActionButton
        run={async () => setUrl((await withFreshSession(() => authenApi.passwordLink({ id: userId }))).url)}
      >
        {t('Password link')}
      </ActionButton>
      {url !== undefined && (
        <Modal title={t('Password link')} close={() => setUrl(undefined)}>
          <p>{t('With this link they choose a new password. It works once, for an hour.')}</p>
          <CopyField label={t('Link')} url={url} />
        </Modal>
      )}
    </>
  );
}

interface InvitationLinkProps {
  readonly email: string | null;
  readonly url: string | undefined;
  readonly reload: () => void;
}

function InvitationLink({ email, url, reload }: InvitationLinkProps) {
  const label = email === null ? t('Invitation link') : t('Invitation link for {email}', { email });
  if (url !== undefined) return <CopyField label={label} url={url} />;
  return (
    <>
      <p>{label}</p>
      <ActionButton run={() => askForPassword().then(reload)}>{t('Show link')}</ActionButton>
    </>
  );
}
