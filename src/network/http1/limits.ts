/** Limits on what a peer may send before its message is parsed. Each reader can override them. */
export const limits = {
  /** The size limit of the request line or status line plus the headers, including their line endings. */
  headBytesMax: 32 * 1024,
  fieldsMax: 128,
  /** Empty lines allowed before a request. Some clients send one after a body (RFC 9112, 2.2). */
  emptyLinesMax: 2,
  /** The size limit for all chunk extensions of one body together. */
  chunkExtensionBytesMax: 1024,
  /** The size limit of the trailer section. */
  trailerBytesMax: 8 * 1024,
} as const;

export type Http1Limits = { readonly [Name in keyof typeof limits]: number };
