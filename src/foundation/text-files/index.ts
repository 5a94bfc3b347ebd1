/** Reads the text files that users save, without guessing their encoding. */
export { decodeTextFile, decodeTextFileLeniently } from './decode.ts';
export { parseEnvFile } from './env-file.ts';
