/** Whole connections read with the codec, for tests. */
export { type Message, MessageStream } from './messages.ts';
export { mutated, mutatedMessages } from './mutated.ts';
