/** What chat says over HTTP and in frames, as far as the page uses it. */

export interface Chat {
  readonly id: number;
  readonly identifier: string;
  /** Null while the user cannot be looked up. */
  readonly with: { readonly id: number; readonly first_name: string; readonly last_name: string } | null;
  readonly last: Omit<Message, 'author'> | null;
  readonly unread: number;
}

export interface Message {
  readonly seq: number;
  readonly user_id: number;
  readonly author: string;
  readonly text: string;
  readonly at: string;
  readonly id?: string | undefined;
}

export type Frame =
  | {
      readonly type: 'chat_message';
      readonly message: string;
      /** Notices of coming and going have none. */
      readonly seq?: number;
      readonly user_id: number;
      readonly at: string;
      readonly id?: string;
    }
  | { readonly type: 'error'; readonly detail: string; readonly id?: string }
  | { readonly type: 'presence'; readonly user_ids: readonly number[] }
  | { readonly type: 'typing'; readonly user_id: number }
  | { readonly type: 'read'; readonly user_id: number; readonly seq: number };

/** `Anna D. : Hello` comes in one text; names may have a colon too. */
export function messageIn(
  frame: Frame & { readonly type: 'chat_message' },
  names: readonly string[],
): Message {
  const { message, seq = 0, user_id, at, id } = frame;
  const known = names.find((name) => message.startsWith(`${name} : `));
  const author = known ?? message.slice(0, message.indexOf(' : '));
  return { seq, user_id, author, text: message.slice(author.length + 3), at, id };
}

/** Formats a name as other users see it: `Anna D.` */
export const shortName = (firstName: string, lastName: string): string =>
  `${firstName} ${[...lastName][0] ?? ''}.`;

export const closeCodes = { deleted: 4003 } as const;
