import { jsonOrUndefined } from 'holdfast/std';
import { limits } from '../limits.ts';

/** A frame from a client, such as `{"type":"chat_message","message":"Hello","id":"any"}`. */
export type ChatClientFrame =
  | { readonly type: 'message'; readonly text: string; readonly id: string | undefined }
  /**
   * Only clients that have asked for live events (presence, typing and read marks) send `{"type":"typing"}`
   * and `{"type":"read","seq":17}`.
   */
  | { readonly type: 'typing' }
  | { readonly type: 'read'; readonly seq: number }
  /** An invalid frame. `id` identifies the refused message. */
  | { readonly type: 'wrong'; readonly why: string; readonly id?: string | undefined };

export function parseChatClientFrame(
  bytes: Uint8Array,
  isBinary: boolean,
  isLive: boolean,
): ChatClientFrame {
  if (isBinary) return wrong('Frames must be text.');
  const frame = jsonOrUndefined(decoder.decode(bytes));
  if (bytes.length > limits.frameBytesMax) {
    return wrong(`A frame may have ${limits.frameBytesMax} bytes.`, idIn(frame));
  }
  if (typeof frame !== 'object' || frame === null || Array.isArray(frame)) {
    return wrong('This is not a JSON object.');
  }
  const fields = frame as Fields;
  if (fields.type === 'chat_message') return messageIn(fields);
  if (!isLive) return wrong('The type is not known: send "chat_message".');
  if (fields.type === 'typing') return { type: 'typing' };
  if (fields.type === 'read') return readIn(fields);
  return wrong('The type is not known: send "chat_message", "typing" or "read".');
}

type Fields = Readonly<Record<string, unknown>>;

const decoder = new TextDecoder();

function messageIn(fields: Fields): ChatClientFrame {
  const { message } = fields;
  const id = idIn(fields);
  if (typeof message !== 'string' || !isStorable(message)) return wrong('The message must be a text.', id);
  if (message.trim() === '') return wrong('The message is empty.', id);
  if (id === undefined && fields.id !== undefined) {
    return wrong(`The id must be a text of 1 to ${limits.clientIdLengthMax} characters.`);
  }
  return { type: 'message', text: message, id };
}

/** Returns the frame's id, or undefined if it has none that can be stored. */
function idIn(frame: unknown): string | undefined {
  const { id } = (frame ?? {}) as Fields;
  const isId = typeof id === 'string' && id !== '' && id.length <= limits.clientIdLengthMax;
  return isId && isStorable(id) ? id : undefined;
}

function readIn({ seq }: Fields): ChatClientFrame {
  const isSeq = Number.isInteger(seq) && Number(seq) >= 0 && Number(seq) <= limits.seqMax;
  return isSeq ? { type: 'read', seq: Number(seq) } : wrong('The seq must be that of a message.');
}

/** Databases cannot store a lone surrogate or NUL as text. */
const isStorable = (text: string): boolean => text.isWellFormed() && !text.includes('\0');

const wrong = (why: string, id?: string): ChatClientFrame => ({ type: 'wrong', why, id });
