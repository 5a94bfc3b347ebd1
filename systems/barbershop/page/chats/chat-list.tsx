import type { ReactNode } from 'react';
import { Link } from '../controls/link.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { formatTimeOrDay } from '../foundation/times.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { authenApi } from '../session/clients.ts';
import type { Session } from '../session/session.ts';
import { MessageText } from './notices.tsx';
import type { Chat } from './wire.ts';

interface ChatListProps {
  readonly chats: readonly Chat[];
  readonly open: Chat | undefined;
  readonly session: Session;
}

export function ChatList({ chats, open, session }: ChatListProps) {
  if (chats.length === 0) {
    return session.userType === 'customer' ? (
      <NoCustomerChats />
    ) : (
      <EmptyStateNotice>{t('No customer has written yet. New chats appear here.')}</EmptyStateNotice>
    );
  }
  return (
    <ul>
      {chats.map((chat) => (
        <li key={chat.id}>
          <Link to={`/chats/${chat.identifier}`} aria-current={chat === open || undefined}>
            <span className="name">{chatPartnerNameOf(chat)}</span>
            {chat.last && <time dateTime={chat.last.at}>{formatTimeOrDay(new Date(chat.last.at))}</time>}
            <span className="last">{previewOf(chat, session)}</span>
            {chat !== open && <UnreadBadge count={chat.unread} />}
          </Link>
        </li>
      ))}
    </ul>
  );
}

function NoCustomerChats() {
  const loaded = useAsyncValue(authenApi.deletions, limits.chatsRefreshMs);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;
  if (loaded.value.length > 0)
    return (
      <EmptyStateNotice>
        <p>{t('Your conversations are hidden, because your account is about to be deleted.')}</p>
        <Link to="/account" className="main">
          {t('Account')}
        </Link>
      </EmptyStateNotice>
    );

  return (
    <EmptyStateNotice>
      <p>{t('You have not talked to anybody yet.')}</p>
      <Link to="/barbers" className="main">
        {t('Pick a barber')}
      </Link>
    </EmptyStateNotice>
  );
}

/** A badge with the number of unread messages. A count above `max` is shown as, for example, `99+`. */
export function UnreadBadge({ count, max = count }: { readonly count: number; readonly max?: number }) {
  if (count === 0) return null;
  return (
    <span className="count">
      {count > max ? `${max}+` : count}
      <span className="aside"> {t('unread')}</span>
    </span>
  );
}

export function chatPartnerNameOf({ with: other }: Chat): string {
  return other === null ? t('Unknown user') : `${other.first_name} ${other.last_name}`;
}

function previewOf({ last }: Chat, { userId }: Session): ReactNode {
  if (last === null) return t('Nothing said yet');
  return last.user_id === userId ? t('You: {text}', { text: last.text }) : <MessageText {...last} />;
}
