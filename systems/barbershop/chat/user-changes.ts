import { HoldfastError } from 'holdfast';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import type { ChangedUser } from '../changes/changed-user.ts';
import { UserChangeFollower } from '../changes/follower.ts';
import type { UserChangeRepository } from './changed-users.ts';
import { limits } from './limits.ts';
import type { ChatPeerLinks } from './peers.ts';
import type { ChatTables } from './schema.ts';
import type { EndedSessionDisconnector } from './sessions.ts';

export interface UserChangeConsumers {
  readonly changedUsers: UserChangeRepository;
  readonly peers: Pick<ChatPeerLinks, 'chatDeleted'>;
  readonly sessions: Pick<EndedSessionDisconnector, 'changed'>;
}

/**
 * Follows authen's user changes: connections close with their sessions, and chats are deleted with their
 * users. Every instance follows all changes, so none depends on another.
 */
export async function followUserChanges(
  { changedUsers, peers, sessions }: UserChangeConsumers,
  context: Pick<ServiceContext<ChatTables>, 'calls' | 'env' | 'host' | 'log'>,
): Promise<UserChangeFollower> {
  const { calls, env } = context;
  const authen = calls.dispatcher('authen');
  const options = {
    method: 'GET',
    headers: keyHeaders(env.clusterKey),
    // An authen instance that is silent for this long has failed, because a healthy one sends data even
    // without changes.
    bodyTimeout: limits.authenSilenceMs,
  };
  return new UserChangeFollower(
    {
      follower: 'chat',
      after: await changedUsers.last(),
      async next(after, signal) {
        const path = `/_holdfast/changes?after=${after}`;
        const { statusCode, body } = await authen.request({ ...options, path, signal });
        if (statusCode === 200) return (await body.json()) as ChangedUser[];
        await body.dump();
        throw new HoldfastError('unavailable', `authen responded with status ${statusCode}.`);
      },
      async take(changed) {
        for (const chatId of await changedUsers.take(changed)) peers.chatDeleted(chatId);
        // Deleted users are skipped here, because deleting their chats above has already closed all of their
        // connections.
        for (const { id, session } of changed) if (session !== null) sessions.changed(id, session);
      },
    },
    context,
  );
}
