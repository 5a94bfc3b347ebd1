/** Bounds of simulated programs. Times are virtual unless they say otherwise. */
export const limits = {
  /** How long to wait for a client's first bytes, from which its protocol is detected. */
  firstBytesMs: 10,
  /** A program that listens is ready when it has sent nothing for this long, or after `startMsMax`. */
  startQuietMs: 50,
  startMsMax: 30_000,
  /** A program that has opened no port after this long is assumed to be a background worker. */
  listenMsMax: 10_000,
  /** Lines of a program's output that are shown when it fails. */
  outputLines: 12,
  /** Real time that a migration command may take, and the characters of its output that are kept. */
  migrationRealMsMax: 300_000,
  migrationOutputLength: 3_000,
  /** How deeply the scripts of a package.json may call each other. */
  scriptDepthMax: 8,
  /** The largest SQL file, OpenAPI document or recording that is read. */
  fileBytesMax: 64 * 1024 * 1024,
  /** The depth of a recorded body or an OpenAPI document, and the length of a chain of references. */
  nestingMax: 200,
  /** How often a YAML anchor may be expanded, counting aliases within aliases. */
  yamlAliasesMax: 100_000,
  /** Characters of a schema file's statement that a message quotes. */
  quotedStatementLength: 100,
  recordedRequestsMax: 500,
  /** A shorter part of a path may equal a password by chance, which must not change the ids of findings. */
  secretSegmentLengthMin: 12,
} as const;
