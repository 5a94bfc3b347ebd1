export { ChunkedBodyDecoder } from './chunks.ts';
export { HeaderNameMatcher, headerFieldCodes } from './field-names.ts';
export { chunkedBodyLengthSentinel, untilCloseBodyLengthSentinel } from './framing.ts';
export { HttpHeadParser, httpHeadIncomplete, httpHeadInvalid } from './head.ts';
export { type Http1Limits, limits } from './limits.ts';
export type { HttpParseProblem } from './problem.ts';
export { HttpRequestHeadReader } from './request.ts';
export { HttpResponseHeadReader } from './response.ts';
