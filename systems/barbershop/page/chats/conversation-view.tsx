import { type ReactNode, useEffect, useState } from 'react';
import { Link } from '../controls/link.tsx';
import { BarberPoleSpinner } from '../controls/pole.tsx';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import { PageHeading } from '../shop/title.tsx';
import { chatPartnerNameOf } from './chat-list.tsx';
import { leaveConversation, openConversation } from './chats.ts';
import { MessageComposer } from './composer.tsx';
import type { Conversation, ConversationState } from './conversation.ts';
import { DepartureNotice } from './departure-notice.tsx';
import { ChatMessageList, type ChatMessageListProps } from './messages.tsx';

export function ConversationView({ chat, session }: Omit<ChatMessageListProps, 'conversation'>) {
  const [conversation, setConversation] = useState<Conversation>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: only the id identifies a chat.
  useEffect(() => {
    const entered = openConversation(chat);
    setConversation(entered);
    return () => leaveConversation(entered);
  }, [chat.id]);
  return (
    <section className="talk" aria-label={t('Conversation')}>
      {conversation !== undefined && <Open {...{ chat, session, conversation }} />}
    </section>
  );
}

function Open({ chat, session, conversation }: ChatMessageListProps) {
  const talk = useStore(conversation.talk);
  const name = chatPartnerNameOf(chat);
  return (
    <>
      <header>
        <Link to="/chats" className="back" aria-label={t('All chats')}>
          ‹
        </Link>
        <PageHeading>{name}</PageHeading>
        <p className="presence" data-there={talk.isThere || undefined}>
          {talk.isTyping ? t('is typing …') : talk.isThere ? t('is here') : ''}
        </p>
      </header>
      <ChatMessageList {...{ chat, session, conversation }} />
      <Condition talk={talk}>
        {session.userType === 'customer' && <DepartureNotice barberId={chat.with?.id} />}
      </Condition>
      {talk.state !== 'ended' && <MessageComposer conversation={conversation} name={name} />}
    </>
  );
}

/** Shows connection problems as a status message rather than an error, since no message is lost. */
function Condition({
  talk: { state },
  children,
}: {
  readonly talk: ConversationState;
  readonly children: ReactNode;
}) {
  return (
    <div className="condition" role="status">
      {state === 'lost' && (
        <p>
          <BarberPoleSpinner turns />{' '}
          {t('No connection. Go on writing: it is sent as soon as you are back.')}
        </p>
      )}
      {state === 'ended' ? <p>{t('This chat has been deleted.')}</p> : children}
    </div>
  );
}
