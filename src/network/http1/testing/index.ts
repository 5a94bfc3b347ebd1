/** Test helpers that parse the whole byte stream of a connection with the codec. */
export { type Message, MessageStream } from './messages.ts';
export { mutatedMessages, mutateText } from './mutated.ts';
