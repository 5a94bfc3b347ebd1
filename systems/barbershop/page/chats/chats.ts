import { ObservableStore } from '../foundation/store.ts';
import { chatApi } from '../session/clients.ts';
import { unsentMessageStore, unsentMessagesOf } from '../session/outbox.ts';
import { sessionStore } from '../session/session.ts';
import { Conversation } from './conversation.ts';
import type { Chat, Message } from './wire.ts';

/** The signed-in user's chats, most recent first. Undefined until they are loaded. */
export const chatListStore = new ObservableStore<readonly Chat[] | undefined>(undefined);

/** Whether the last attempt to load the chats failed. */
export const hasChatRefreshFailed: ObservableStore<boolean> = new ObservableStore(false);

export async function refreshChats(): Promise<void> {
  const userId = sessionStore.value?.userId;
  try {
    // Staff have their bookings in the calendar, and the notices about them would bury what customers write.
    const isCustomer = sessionStore.value?.userType === 'customer';
    const found = await chatApi.overview(isCustomer ? {} : { notices: 'skip' });
    if (sessionStore.value?.userId !== userId) return;
    chatListStore.set(found);
    hasChatRefreshFailed.set(false);
    for (const { id, last } of found) entered.get(id)?.conversation.expects(last?.seq ?? 0);
    for (const chat of found)
      if (unsentMessagesOf(chat.id).length > 0) leaveConversation(openConversation(chat));
  } catch {
    hasChatRefreshFailed.set(true);
  }
}

/** Marks a chat as read up to its last message, without reloading the list. */
export function markChatRead(chatId: number, last: Message): void {
  const known = chatListStore.value?.map((chat) =>
    chat.id === chatId ? { ...chat, last, unread: 0 } : chat,
  );
  const timeOf = (chat: Chat): string => chat.last?.at ?? '';
  chatListStore.set(known?.toSorted((one, other) => timeOf(other).localeCompare(timeOf(one))));
}

/** Finds or starts a chat with a barber, and resolves to its route in the page. */
export async function findOrStartChat(employeeId: number): Promise<string> {
  await refreshChats();
  const known = chatListStore.value?.find((chat) => chat.with?.id === employeeId);
  if (known !== undefined) return `/chats/${known.identifier}`;
  const { connect_url: url } = await chatApi.start({ employee_id: `${employeeId}` });
  await refreshChats();
  return `/chats/${url.slice(url.lastIndexOf('/') + 1)}`;
}

/** Conversations that are open, or that have unsent messages. */
const entered = new Map<number, { readonly conversation: Conversation; viewers: number }>();

export function openConversation(chat: Chat): Conversation {
  const known = entered.get(chat.id) ?? { conversation: new Conversation(chat), viewers: 0 };
  known.viewers += 1;
  entered.set(chat.id, known);
  return known.conversation;
}

export function leaveConversation(conversation: Conversation): void {
  for (const known of entered.values()) if (known.conversation === conversation) known.viewers -= 1;
  closeLeft();
}

function closeLeft(): void {
  for (const [id, { conversation, viewers }] of entered) {
    if (viewers > 0 || unsentMessagesOf(id).length > 0) continue;
    entered.delete(id);
    conversation.close();
  }
}

unsentMessageStore.subscribe(closeLeft);

let userId = sessionStore.value?.userId;
sessionStore.subscribe(() => {
  if (sessionStore.value?.userId === userId) return;
  userId = sessionStore.value?.userId;
  for (const { conversation } of entered.values()) conversation.close();
  entered.clear();
  chatListStore.set(undefined);
  hasChatRefreshFailed.set(false);
});
