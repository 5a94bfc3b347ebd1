import { useEffect, useLayoutEffect, useRef, useState } from 'react';
import { EmptyStateNotice, LoadFailureNotice } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useStore } from '../foundation/store.ts';
import { formatDay, formatTime } from '../foundation/times.ts';
import { removeUnsentMessage, type UnsentMessage, unsentMessageStore } from '../session/outbox.ts';
import type { Session } from '../session/session.ts';
import { markChatRead } from './chats.ts';
import type { Conversation, ConversationState } from './conversation.ts';
import { groupMessages, type MessageGroup } from './groups.ts';
import { MessageText, noticeSenderId } from './notices.tsx';
import type { Chat } from './wire.ts';

export interface ChatMessageListProps {
  readonly chat: Chat;
  readonly session: Session;
  readonly conversation: Conversation;
}

export function ChatMessageList({ chat, session, conversation }: ChatMessageListProps) {
  const talk = useStore(conversation.talk);
  const waiting = useStore(unsentMessageStore).filter(({ chatId }) => chatId === chat.id);
  const { box, isAtEnd, onScroll } = useScroll(talk, waiting.length, () => void conversation.loadOlder());
  useReading(chat.id, conversation, talk, isAtEnd);
  const isEmpty = !['loading', 'failed'].includes(talk.state) && talk.messages.length === 0;
  const last = talk.messages.at(-1);
  const isRead = last?.user_id === session.userId && talk.readSeq >= last.seq;
  return (
    <section
      className="messages"
      aria-label={t('Messages')}
      ref={box}
      onScroll={onScroll}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users need to scroll it.
      tabIndex={0}
    >
      {talk.state === 'loading' && (
        <EmptyStateNotice waits>{t('Fetching what was said …')}</EmptyStateNotice>
      )}
      {talk.state === 'failed' && (
        <LoadFailureNotice retry={() => conversation.load()}>
          {t('The messages cannot be loaded right now.')}
        </LoadFailureNotice>
      )}
      {isEmpty && waiting.length === 0 && (
        <EmptyStateNotice>{t('Nothing said yet. Say hello.')}</EmptyStateNotice>
      )}
      {groupMessages(talk.messages).map((group) => (
        <GroupView key={group.messages[0]?.seq} {...group} isOwn={group.userId === session.userId} />
      ))}
      {waiting.map((each) => (
        <WaitingView key={each.id} {...each} sendAgain={() => conversation.sayAgain(each)} />
      ))}
      {isRead && waiting.length === 0 && <p className="read">{t('Read')}</p>}
      <Announcements talk={talk} userId={session.userId} />
    </section>
  );
}

function GroupView({ at, author, beginsDay, messages, isOwn }: MessageGroup & { readonly isOwn: boolean }) {
  return (
    <>
      {beginsDay && <h2 className="day">{formatDay(at)}</h2>}
      <div className="group" data-own={isOwn || undefined}>
        <p className="by">
          <span className={isOwn ? 'aside' : undefined}>{isOwn ? t('You') : author}</span>{' '}
          <time dateTime={at.toISOString()}>{formatTime(at)}</time>
        </p>
        {messages.map(({ seq, text, user_id }) => (
          <p key={seq} className="message" data-notice={user_id === noticeSenderId || undefined}>
            <MessageText text={text} user_id={user_id} />
          </p>
        ))}
      </div>
    </>
  );
}

function WaitingView({ id, text, problem, sendAgain }: UnsentMessage & { readonly sendAgain: () => void }) {
  return (
    <div className="group waiting" data-own>
      <p className="message">{text}</p>
      {problem === undefined ? (
        <p className="by">{t('Not sent yet')}</p>
      ) : (
        <p className="by problem">
          {problem}{' '}
          <button type="button" onClick={sendAgain}>
            {t('Send again')}
          </button>{' '}
          <button type="button" onClick={() => removeUnsentMessage(id)}>
            {t('Remove')}
          </button>
        </p>
      )}
    </div>
  );
}

/** Announces new messages from others to screen readers, but not the history. */
function Announcements({
  talk: { messages, state },
  userId,
}: {
  readonly talk: ConversationState;
  readonly userId: number;
}) {
  const [from, setFrom] = useState<number>();
  const last = messages.at(-1);
  useEffect(() => {
    if (state !== 'loading') setFrom((known) => known ?? last?.seq ?? 0);
  }, [state, last]);
  const unannounced =
    from === undefined ? [] : messages.filter(({ seq, user_id }) => seq > from && user_id !== userId);
  return (
    <div className="aside" role="log" aria-label={t('New messages')}>
      {unannounced.slice(-3).map(({ seq, author, ...message }) => (
        <p key={seq}>
          {author}: <MessageText {...message} />
        </p>
      ))}
    </div>
  );
}

/** Follows new messages while scrolled to the end, and keeps the position when older ones load above. */
function useScroll(talk: ConversationState, waitingCount: number, loadOlder: () => void) {
  const box = useRef<HTMLElement>(null);
  const fromEndPx = useRef(0);
  const [isAtEnd, setAtEnd] = useState(true);
  const firstSeq = talk.messages[0]?.seq;
  const seenFirst = useRef(firstSeq);
  // biome-ignore lint/correctness/useExhaustiveDependencies: new messages change the height of the content.
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return;
    const isOlder = seenFirst.current !== firstSeq;
    seenFirst.current = firstSeq;
    if (isAtEnd) element.scrollTop = element.scrollHeight;
    else if (isOlder) element.scrollTop = element.scrollHeight - fromEndPx.current;
    fromEndPx.current = element.scrollHeight - element.scrollTop;
  }, [talk.messages, waitingCount]);
  useEffect(() => {
    const element = box.current;
    if (element === null || !isAtEnd) return;
    // An on-screen keyboard or a status line below shrinks the box.
    const observer = new ResizeObserver(() => {
      element.scrollTop = element.scrollHeight;
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, [isAtEnd]);
  const onScroll = (): void => {
    const element = box.current;
    if (element === null) return;
    fromEndPx.current = element.scrollHeight - element.scrollTop;
    setAtEnd(fromEndPx.current - element.clientHeight < limits.nearPx);
    if (element.scrollTop < limits.nearPx) loadOlder();
  };
  return { box, isAtEnd, onScroll };
}

/** Marks messages as read once the user can have seen them. */
function useReading(
  chatId: number,
  conversation: Conversation,
  { messages, state }: ConversationState,
  isAtEnd: boolean,
): void {
  const last = messages.at(-1);
  useEffect(() => {
    if (last === undefined || state !== 'open' || !isAtEnd) return;
    const read = (): void => {
      if (document.visibilityState !== 'visible') return;
      conversation.markRead();
      markChatRead(chatId, last);
    };
    read();
    document.addEventListener('visibilitychange', read);
    return () => document.removeEventListener('visibilitychange', read);
  }, [chatId, conversation, last, state, isAtEnd]);
}
