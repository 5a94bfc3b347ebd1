import type { Action } from 'holdfast/transactions';
import type { ChatSocketConnection } from './member.ts';

/** The bug triggers once in this many times, rarely enough that the chat seems to work. */
const wrongEvery = 20;

/** `holdfast up --break double-message`: now and then a connected client gets its latest messages twice. */
export function withDuplicateMessageBug({ socket, stream }: ChatSocketConnection): ChatSocketConnection {
  let count = 0;
  return {
    socket,
    stream: {
      write(frames, onTaken) {
        count += 1;
        if (count % wrongEvery === 0) stream.write(frames, () => {});
        return stream.write(frames, onTaken);
      },
    },
  };
}

/**
 * For `holdfast up --break early-commit`: the change is applied when the participant votes, and so survives
 * an abort.
 */
export const withEarlyCommitBug = <Input, Tables>(
  action: Action<Input, Tables>,
): Action<Input, Tables> => ({
  ...action,
  prepare: (context) => action.commit?.(context),
});
