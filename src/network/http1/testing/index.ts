/** Test helpers that parse the whole byte stream of a connection with the codec. */
export { HttpMessageCollector, type ParsedHttpMessage } from './messages.ts';
export { fuzzedHttpMessages, mutateText } from './mutated.ts';
