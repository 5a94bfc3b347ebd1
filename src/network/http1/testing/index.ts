/** Whole connections read with the codec, for tests. */
export { type Message, MessageStream } from './messages.ts';
export { mutatedMessages, mutateText } from './mutated.ts';
