/** Test helpers that parse the whole byte stream of a connection with the codec. */
export { MessageStream, type ParsedHttpMessage } from './messages.ts';
export { mutatedMessages, mutateText } from './mutated.ts';
