import { useState } from 'react';
import type { StaffMember } from '../../contracts/access.ts';
import { ActionButton, ConfirmButton, CopyField } from '../actions.tsx';
import { Form, FormField, SubmitButton } from '../form.tsx';
import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import { Modal } from '../modal.tsx';
import { LoadingPlaceholder } from '../notice.tsx';
import { authenApi, bookingApi, gatewayApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop.tsx';
import { dayText } from '../shop-format.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { saveChange } from './collisions.tsx';

export function ShopTeam() {
  const { mail } = useShop();
  const loaded = useAsyncValue(authenApi.team, limits.appointmentsRefreshMs);
  const { value: team, reload } = loaded;
  if (team === undefined) return <LoadingPlaceholder what="the team" loaded={loaded} />;

  return (
    <>
      <h2>Team</h2>
      <ul className="rows">
        {team.staff.map((member) => (
          <Member key={member.id} member={member} changed={reload} />
        ))}
      </ul>
      <h2>Invite a barber</h2>
      <Form send={({ email }) => authenApi.invite({ email: email || undefined }).then(reload)}>
        <p>An invitation is a link for one person, which you can copy and send.</p>
        {mail !== 'off' && (
          <FormField label="Also mail it to (optional)" name="email" type="email" required={false} />
        )}
        <SubmitButton>Create invitation</SubmitButton>
      </Form>
      <ul className="rows">
        {team.invitations.map(({ id, email, url, expires_at: expiresAt }) => (
          <li key={id}>
            <CopyField
              label={email === null ? 'Invitation link' : `Invitation link for ${email}`}
              url={url}
            />
            <small>Works until {dayText(expiresAt)}</small>
            <ActionButton run={() => authenApi.revokeInvitation({ id }).then(reload)}>Revoke</ActionButton>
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
          {name} <small>has left</small>
        </p>
        <div className="buttons">
          <ActionButton run={() => authenApi.reinstate({ id }).then(changed).then(reloadShop)}>
            Bring back
          </ActionButton>
          {mode === 'managed' && (
            <ConfirmButton
              label="Delete account"
              run={() => gatewayApi.deleteAccount({ id }).then(changed)}
            >
              This deletes the name, the address and the chats of {name}. Past visits stay in the books.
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
          {isOwner ? 'Owner' : 'Barber'} · {isBookable ? 'can be booked' : 'no working hours'}
        </small>
      </p>
      <div className="buttons">
        <Link to={`/hours/${id}`}>
          Working hours<span className="aside"> of {name}</span>
        </Link>
        {!isOwner && <PasswordLinkButton userId={id} />}
        {!isOwner && (
          <ConfirmButton label="Remove" run={depart}>
            {name} can no longer sign in or be booked. Past visits stay, and you decide about upcoming ones
            next.
          </ConfirmButton>
        )}
        {isOwner && isBookable && (
          <ConfirmButton label="Stop bookings" run={depart}>
            {name} stays the owner, and can no longer be booked.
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
      <ActionButton run={async () => setUrl((await authenApi.passwordLink({ id: userId })).url)}>
        Password link
      </ActionButton>
      {url !== undefined && (
        <Modal title="Password link" close={() => setUrl(undefined)}>
          <p>With this link they choose a new password. It works once, for an hour.</p>
          <CopyField label="Link" url={url} />
        </Modal>
      )}
    </>
  );
}
