import { implement } from 'holdfast';
import { ChatApi } from '../contracts/chat.ts';
import { withPhaseLogging } from '../deletion/logged.ts';
import { chatEvents } from '../events.ts';
import { detailErrorBody } from '../responses.ts';
import { upgradeCapabilities } from '../upgrade/gate.ts';
import { withEarlyCommitBug } from './broken.ts';
import { type ChatStartContext, openChat } from './chat.ts';
import { deletionActions } from './deletion.ts';
import type { ChatEnvironment } from './environment.ts';
import { exportRoutes } from './export.ts';
import { authenticate, handlers } from './handlers.ts';
import { limits } from './limits.ts';
import { noticeAction } from './notices.ts';
import { migrations } from './schema.ts';

/** Conversations of customers and employees. Several instances share one database. */
export function chatService(environment: ChatEnvironment) {
  const { authen } = environment;
  return implement(ChatApi, {
    metadata: upgradeCapabilities,
    database: { migrations },
    limits: { bodyBytesMax: limits.bodyBytesMax },
    upstreams: { authen: { idempotent: ['POST /barbershop.authen.v1.Authen/Check'] } },
    addresses: () => ({ authen: authen === undefined ? undefined : `http://${authen}` }),
    publishes: chatEvents,
    start: (context: ChatStartContext) => openChat(context, environment),
    stop: (chat) => chat.close(),
    authenticate,
    authorize: { start: (user) => user.userType === 'customer', all: (user) => user.userType === 'admin' },
    errorBody: detailErrorBody,
    handlers,
    allow: { actions: ['gateway', 'booking'] },
    actions({ state: { peers }, host, env, log }) {
      const deletions = withPhaseLogging(
        deletionActions((chatId) => peers.chatDeleted(chatId)),
        log,
      );
      if (env.broken === 'early-commit')
        deletions['delete-account'] = withEarlyCommitBug(deletions['delete-account']);
      return { ...deletions, 'post-notice': noticeAction(host, (chatId) => peers.announce(chatId, [])) };
    },
    async http(app, context) {
      const { sockets, followUsers } = context.state;
      context.onDrain(() => sockets.drain());
      context.acceptWebSockets(sockets.accept);
      exportRoutes(app, context);
      await followUsers();
    },
  });
}
