import { Link } from '../controls/link.tsx';
import { EmptyStateNotice, LoadFailureNotice } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import type { Session } from '../session/session.ts';
import { PageHeading } from '../shop/title.tsx';
import { ChatList } from './chat-list.tsx';
import { chatListStore, hasChatRefreshFailed, refreshChats } from './chats.ts';
import { ConversationView } from './conversation-view.tsx';

interface ChatsViewProps {
  readonly session: Session;
  /** The identifier of the open chat. */
  readonly identifier: string | undefined;
}

/** Shows the chat list beside the open chat. A phone shows only one of the two. */
export function ChatsView({ session, identifier }: ChatsViewProps) {
  const known = useStore(chatListStore);
  const hasFailed = useStore(hasChatRefreshFailed);
  const open = known?.find((chat) => chat.identifier === identifier);
  return (
    <div className="chats" data-open={identifier !== undefined || undefined}>
      <section className="list" aria-label={t('Chats')}>
        {identifier === undefined ? <PageHeading>{t('Chats')}</PageHeading> : <h2>{t('Chats')}</h2>}
        {known !== undefined && <ChatList {...{ chats: known, open, session }} />}
        {known === undefined && !hasFailed && (
          <EmptyStateNotice waits>{t('Looking for your chats …')}</EmptyStateNotice>
        )}
        {hasFailed && (
          <LoadFailureNotice retry={refreshChats}>
            {known === undefined
              ? t('Your chats cannot be loaded right now.')
              : t('This list may be out of date: the barbershop does not respond.')}
          </LoadFailureNotice>
        )}
      </section>
      {open !== undefined && <ConversationView key={open.id} chat={open} session={session} />}
      {open === undefined && (
        <section className="talk nothing">
          {identifier !== undefined && known !== undefined && (
            <EmptyStateNotice>
              <PageHeading>{t('There is no such chat')}</PageHeading>
              <p>
                {t('It may have been deleted.')} <Link to="/chats">{t('See all chats')}</Link>
              </p>
            </EmptyStateNotice>
          )}
          {identifier === undefined && !!known?.length && (
            <EmptyStateNotice>{t('Pick a chat to go on talking.')}</EmptyStateNotice>
          )}
        </section>
      )}
    </div>
  );
}
