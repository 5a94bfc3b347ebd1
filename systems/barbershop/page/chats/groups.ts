import { isSameDay } from '../foundation/times.ts';
import type { Message } from './wire.ts';

/** Messages that one member has written in a row: shown together, with one time. */
export interface MessageGroup {
  readonly userId: number;
  readonly author: string;
  readonly at: Date;
  /** This is the first message of its day. */
  readonly beginsDay: boolean;
  readonly messages: readonly Message[];
}

const pauseMsMax = 5 * 60_000;

export function groupMessages(messages: readonly Message[]): readonly MessageGroup[] {
  const groups: (MessageGroup & { messages: Message[] })[] = [];
  let lastMs = 0;
  for (const message of messages) {
    const at = new Date(message.at);
    const group = groups.at(-1);
    const beginsDay = group === undefined || !isSameDay(at, new Date(lastMs));
    const goesOn = !beginsDay && message.user_id === group.userId && at.getTime() - lastMs <= pauseMsMax;
    if (goesOn) group.messages.push(message);
    else
      groups.push({ userId: message.user_id, author: message.author, at, beginsDay, messages: [message] });
    lastMs = at.getTime();
  }
  return groups;
}
