export { ChunkReader } from './chunks.ts';
export { FieldNames, field } from './field-names.ts';
export { chunked, untilClose } from './framing.ts';
export { HeadReader, incomplete, refused } from './head.ts';
export { type Http1Limits, limits } from './limits.ts';
export type { ParseProblem } from './problem.ts';
export { RequestReader } from './request.ts';
export { ResponseReader } from './response.ts';
