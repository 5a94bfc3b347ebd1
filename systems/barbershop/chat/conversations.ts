import { HoldfastError, isOutcomeUnknown } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import type { WebSocket } from 'ws';
import { codedProblem, type ProblemCode } from '../contracts/problems.ts';
import type { ChatUser } from '../user-lookup.ts';
import type { AdmittedChatMember } from './admission.ts';
import { WebSocketMessageRateLimiter } from './core/allowance.ts';
import { type ChatClientFrame, parseChatClientFrame } from './core/client-frame.ts';
import type { MessageWriteBatcher } from './inbox.ts';
import { limits } from './limits.ts';
import { ChatMemberConnection, type ChatSocketConnection } from './member.ts';
import type { ChatPeerLinks } from './peers.ts';
import type { PresenceTracker } from './presence.ts';
import type { ChatStorageQuota } from './quota.ts';
import type { ReadReceiptStore } from './read-marks.ts';
import type { ChatRoomRegistry } from './rooms.ts';
import type { EndedSessionDisconnector } from './sessions.ts';
import {
  chatMessageFrame,
  errorFrame,
  readReceiptFrame,
  typingIndicatorFrame,
  webSocketCloseCodes,
} from './wire.ts';

export interface ChatMemberHandlerDependencies {
  readonly inbox: MessageWriteBatcher;
  readonly quota: ChatStorageQuota;
  readonly readMarks: ReadReceiptStore;
  readonly rooms: ChatRoomRegistry;
  readonly presence: PresenceTracker;
  readonly peers: ChatPeerLinks;
  readonly sessions: EndedSessionDisconnector;
}

/** A member's connection and its user. */
interface Speaker extends Pick<AdmittedChatMember, 'chat' | 'person' | 'network'> {
  readonly member: ChatMemberConnection;
  /** The display name, such as `John D.` */
  readonly author: string;
  typedAtMs: number;
  /** The latest check of the quota. Each waits for the one before, which keeps the messages in order. */
  lastCheck?: Promise<unknown>;
}

/** Handles members that join, send messages and leave. */
export class ChatMemberHandler {
  readonly #parts: ChatMemberHandlerDependencies;
  readonly #context: Pick<ServiceContext, 'host' | 'log' | 'handleMessage'>;

  constructor(
    parts: ChatMemberHandlerDependencies,
    context: Pick<ServiceContext, 'host' | 'log' | 'handleMessage'>,
  ) {
    this.#parts = parts;
    this.#context = context;
  }

  join(connection: ChatSocketConnection, admitted: AdmittedChatMember): void {
    const { socket } = connection;
    const { rooms, presence, peers, sessions } = this.#parts;
    const { chat, person } = admitted;
    const member = this.#memberAt(connection, admitted);
    const speaker: Speaker = { ...admitted, member, author: shortNameOf(person), typedAtMs: -Infinity };
    const forget = sessions.add(person, () =>
      member.close(webSocketCloseCodes.refused, 'Invalid auth. credentials.'),
    );
    this.#listen(socket, speaker);
    socket.on('close', () => {
      member.ended();
      forget();
      rooms.leave(chat.id, member);
      presence.changed(chat.id);
      peers.notice(chat.id, `${speaker.author} has left the conversation.`);
    });
    rooms.join(chat.id, member);
    presence.changed(chat.id);
    if (member.isLive) sendReadMarks(speaker);
    peers.notice(chat.id, `${speaker.author} has joined the conversation.`);
  }

  #memberAt(
    connection: ChatSocketConnection,
    { chat, person, seq, isLive }: AdmittedChatMember,
  ): ChatMemberConnection {
    const { rooms, presence } = this.#parts;
    return new ChatMemberConnection({
      ...connection,
      clock: this.#context.host.clock,
      userId: person.id,
      isLive,
      seq,
      onReady() {
        void rooms.deliver(chat.id);
        presence.show(chat.id);
      },
      onTooSlow: () => this.#context.log.info('a member was too slow', { chat: chat.id }),
    });
  }

  #listen(socket: WebSocket, speaker: Speaker): void {
    const { member } = speaker;
    const { clock } = this.#context.host;
    const allowance = new WebSocketMessageRateLimiter(clock.nowMs());
    socket.on('message', (data, isBinary) => {
      // A client that is being disconnected has to resend the message to another instance.
      if (!member.isOpen) return;
      const verdict = allowance.take(clock.nowMs());
      // With the default `binaryType`, the data is a single buffer.
      const frame = parseChatClientFrame(data as Buffer, isBinary, member.isLive);
      const id = 'id' in frame ? frame.id : undefined;
      if (verdict === 'spent') member.close(webSocketCloseCodes.flood, 'Too many messages.');
      else if (verdict === 'refused') refuse(member, 'chat_too_fast', id);
      else {
        const take = (): Promise<void> => this.#take(speaker, frame);
        const taken = this.#context.handleMessage({ name: frame.type }, take);
        taken.catch((error) => this.#notStored(speaker, error, id));
      }
    });
  }

  async #take(speaker: Speaker, frame: ChatClientFrame): Promise<void> {
    const { chat, member } = speaker;
    const { userId } = member;
    if (frame.type === 'message') await this.#post(speaker, frame);
    else if (frame.type === 'read') await this.#parts.readMarks.set({ chat, userId, seq: frame.seq });
    else if (frame.type === 'typing') this.#typing(speaker);
    else member.say(errorFrame(frame.why, frame.id));
  }

  async #post(speaker: Speaker, frame: ChatClientFrame & { type: 'message' }): Promise<void> {
    const { chat, member, author } = speaker;
    const { text, id } = frame;
    if (this.#parts.quota.appliesTo(speaker.person) && !(await this.#spendQuota(speaker, text)))
      return refuse(member, 'chat_quota', id);

    const post = { chatId: chat.id, userId: member.userId, author, text, clientId: id };
    const verdict = await this.#parts.inbox.post(post);
    if (verdict.kind === 'gone') {
      refuse(member, 'chat_deleted', id);
      member.close(webSocketCloseCodes.chatDeleted, 'This chat was deleted.');
    }
    // A resent message is echoed here only if it is not after the connection's starting sequence number. A
    // later message reaches the member through normal delivery.
    if (verdict.kind === 'known' && verdict.message.seq <= member.firstSeq) {
      member.say(chatMessageFrame(verdict.message));
    }
  }

  /** Resolves to false if there is no room for the text. */
  async #spendQuota(speaker: Speaker, text: string): Promise<boolean> {
    const { person, network, lastCheck = Promise.resolve() } = speaker;
    const bytes = limits.messageCostBytes + Buffer.byteLength(text);
    const check = lastCheck.then(() => this.#parts.quota.spend(person.id, network, bytes));
    speaker.lastCheck = check.catch(() => {});
    try {
      await check;
      return true;
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'resource_exhausted') return false;
      throw error;
    }
  }

  #typing(speaker: Speaker): void {
    const { chat, member } = speaker;
    const nowMs = this.#context.host.clock.nowMs();
    if (nowMs - speaker.typedAtMs < limits.typingMs) return;
    speaker.typedAtMs = nowMs;
    this.#parts.peers.broadcastLive(chat.id, typingIndicatorFrame(member.userId), member.userId);
  }

  #notStored({ chat, member }: Speaker, error: unknown, id: string | undefined): void {
    const isOurs = error instanceof HoldfastError;
    const status = isOutcomeUnknown(error)
      ? 'a message may not have been stored'
      : 'a message was not stored';
    this.#context.log.error({ chat: chat.id, status, error });
    if (isOurs) member.say(errorFrame(error.message, id));
    else refuse(member, 'chat_not_stored', id);
  }
}

/** Only a live connection, as the page has, gets the code. Other clients know the frame without it. */
function refuse(member: ChatMemberConnection, code: ProblemCode, id: string | undefined): void {
  const { message, details } = codedProblem(code);
  member.say(errorFrame(message, id, member.isLive ? details : undefined));
}

/** Sends the read receipts from before the member joined. Later receipts arrive as live events. */
function sendReadMarks({ chat, member }: Speaker): void {
  if (chat.customerRead > 0) member.say(readReceiptFrame(chat.customerId, chat.customerRead));
  if (chat.employeeRead > 0) member.say(readReceiptFrame(chat.employeeId, chat.employeeRead));
}

const shortNameOf = ({ firstName, lastName }: ChatUser): string =>
  `${firstName} ${[...lastName][0] ?? ''}.`;
