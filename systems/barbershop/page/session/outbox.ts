import { ObservableStore, readLocalStorage } from '../foundation/store.ts';
import { sessionStore } from './session.ts';

/**
 * An unacknowledged message. It is kept in local storage, so that it survives a reload and other tabs can
 * read it. Its id makes it safe to send repeatedly, from any tab.
 */
export interface UnsentMessage {
  readonly id: string;
  readonly chatId: number;
  readonly text: string;
  /** Why the server rejected the message. */
  readonly problem?: string | undefined;
}

const storageKey = (): string => `barbershop.outbox.${sessionStore.value?.userId}`;
const read = (): readonly UnsentMessage[] => readLocalStorage(storageKey()) ?? [];

export const unsentMessageStore: ObservableStore<readonly UnsentMessage[]> = new ObservableStore(read());

sessionStore.subscribe(() => unsentMessageStore.set(read()));
addEventListener('storage', ({ key }) => {
  if (key === storageKey()) unsentMessageStore.set(read());
});

/** Updates the stored list, rereading it first because other tabs may have changed it. */
function change(next: (waiting: readonly UnsentMessage[]) => readonly UnsentMessage[]): void {
  const waiting = next(read());
  localStorage.setItem(storageKey(), JSON.stringify(waiting));
  unsentMessageStore.set(waiting);
}

export function addUnsentMessage(chatId: number, text: string): UnsentMessage {
  const added = { id: crypto.randomUUID(), chatId, text };
  change((waiting) => [...waiting, added]);
  return added;
}

export function removeUnsentMessage(id: string | undefined): void {
  if (unsentMessageStore.value.some((each) => each.id === id))
    change((all) => all.filter((each) => each.id !== id));
}

export function markMessageRejected(id: string, problem: string | undefined): void {
  change((all) => all.map((each) => (each.id === id ? { ...each, problem } : each)));
}

/**
 * Returns the messages still to be sent. Rejected messages are excluded until their author decides what to do
 * with them.
 */
export const unsentMessagesOf = (chatId: number): readonly UnsentMessage[] =>
  unsentMessageStore.value.filter((each) => each.chatId === chatId && each.problem === undefined);

/** Clears the stored messages at sign-out. */
export function clearUnsentMessages(): void {
  localStorage.removeItem(storageKey());
  unsentMessageStore.set([]);
}
