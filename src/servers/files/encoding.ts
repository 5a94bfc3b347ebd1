/** The encodings of precompressed files, best first, each with its file suffix. */
export const precompressedExtensions = { br: '.br', gzip: '.gz' } as const;
export type PrecompressedEncoding = keyof typeof precompressedExtensions;
