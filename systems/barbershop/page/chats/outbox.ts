import { session } from '../session/session.ts';
import { ObservableStore, readLocalStorage } from '../store.ts';

/**
 * An unacknowledged message. It is stored where a reload and other tabs find it. Its id makes it safe to send
 * repeatedly, from any tab.
 */
export interface UnsentMessage {
  readonly id: string;
  readonly chatId: number;
  readonly text: string;
  /** Why the server rejected the message. */
  readonly problem?: string | undefined;
}

const storageKey = (): string => `barbershop.outbox.${session.value?.userId}`;
const read = (): readonly UnsentMessage[] => readLocalStorage(storageKey()) ?? [];

export const outbox: ObservableStore<readonly UnsentMessage[]> = new ObservableStore(read());

session.subscribe(() => outbox.set(read()));
addEventListener('storage', ({ key }) => {
  if (key === storageKey()) outbox.set(read());
});

/** Updates the stored list, rereading it first because other tabs may have changed it. */
function change(next: (waiting: readonly UnsentMessage[]) => readonly UnsentMessage[]): void {
  const waiting = next(read());
  localStorage.setItem(storageKey(), JSON.stringify(waiting));
  outbox.set(waiting);
}

export function addUnsentMessage(chatId: number, text: string): UnsentMessage {
  const added = { id: crypto.randomUUID(), chatId, text };
  change((waiting) => [...waiting, added]);
  return added;
}

export function removeUnsentMessage(id: string | undefined): void {
  if (outbox.value.some((each) => each.id === id)) change((all) => all.filter((each) => each.id !== id));
}

export function markRefused(id: string, problem: string | undefined): void {
  change((all) => all.map((each) => (each.id === id ? { ...each, problem } : each)));
}

/** Returns the messages still to be sent. Rejected ones wait for their author's decision. */
export const unsentMessagesOf = (chatId: number): readonly UnsentMessage[] =>
  outbox.value.filter((each) => each.chatId === chatId && each.problem === undefined);

/** Clears the stored messages at sign-out. */
export function forgetMessages(): void {
  localStorage.removeItem(storageKey());
  outbox.set([]);
}
