export { ChunkReader } from './chunks.ts';
export { HeaderNameMatcher, headerFieldCodes } from './field-names.ts';
export { chunkedBodyLength, untilCloseBodyLength } from './framing.ts';
export { HttpHeadParser, httpHeadIncomplete, httpHeadInvalid } from './head.ts';
export { type Http1Limits, limits } from './limits.ts';
export type { ParseProblem } from './problem.ts';
export { RequestReader } from './request.ts';
export { ResponseReader } from './response.ts';
