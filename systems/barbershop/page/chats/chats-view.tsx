import { Link } from '../link.tsx';
import { LoadFailure, Notice } from '../notice.tsx';
import type { Session } from '../session/session.ts';
import { useStore } from '../store.ts';
import { Title } from '../title.tsx';
import { ChatList } from './chat-list.tsx';
import { chats, hasRefreshFailed, refreshChats } from './chats.ts';
import { ConversationView } from './conversation-view.tsx';

interface ChatsViewProps {
  readonly session: Session;
  /** The identifier of the open chat. */
  readonly identifier: string | undefined;
}

/** Shows the chat list beside the open chat. A phone shows only one of the two. */
export function ChatsView({ session, identifier }: ChatsViewProps) {
  const known = useStore(chats);
  const hasFailed = useStore(hasRefreshFailed);
  const open = known?.find((chat) => chat.identifier === identifier);
  return (
    <div className="chats" data-open={identifier !== undefined || undefined}>
      <section className="list" aria-label="Chats">
        {identifier === undefined ? <Title>Chats</Title> : <h2>Chats</h2>}
        {known !== undefined && <ChatList {...{ chats: known, open, session }} />}
        {known === undefined && !hasFailed && <Notice waits>Looking for your chats …</Notice>}
        {hasFailed && (
          <LoadFailure retry={refreshChats}>
            {known === undefined
              ? 'Your chats cannot be loaded right now.'
              : 'This list may be out of date: the barbershop does not respond.'}
          </LoadFailure>
        )}
      </section>
      {open !== undefined && <ConversationView key={open.id} chat={open} session={session} />}
      {open === undefined && (
        <section className="talk nothing">
          {identifier !== undefined && known !== undefined && (
            <Notice>
              <Title>There is no such chat</Title>
              <p>
                It may have been deleted. <Link to="/chats">See all chats</Link>
              </p>
            </Notice>
          )}
          {identifier === undefined && !!known?.length && <Notice>Pick a chat to go on talking.</Notice>}
        </section>
      )}
    </div>
  );
}
