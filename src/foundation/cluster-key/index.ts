/**
 * The cluster keys of this process. It sends the first key and accepts every key, so that a key can be
 * rotated while the cluster runs. The keys are `CLUSTER_KEY` and `CLUSTER_KEY_SECONDARY`, or the lines of
 * `CLUSTER_KEY_FILE`, which is read again when it changes.
 */
import { readFileSync } from 'node:fs';
import { describeError, HoldfastError, keyHeader } from '../std/index.ts';

/** The file is read again when a key is needed and the last read is this old. */
export const clusterKeyReloadIntervalMs = 1_000;

export const isClusterKey = (key: string): boolean => /^[\x21-\x7e]{1,512}$/.test(key);

type Keys = readonly [string, ...string[]];

/** Every key that this process has had. Code that passes an old key gets the current keys in its place. */
const given = new Set<string>();
let current: Keys | undefined;
let file: string | undefined;
let readAtMs = 0;
let problem: string | undefined;
let reportChange: ((text: string) => void) | undefined;

/** Sets where this process reports that its key file has changed. The text contains no key. */
export function setClusterKeyChangeReporter(report: (text: string) => void): void {
  reportChange = report;
}

/**
 * Reads the keys, skipping empty lines and comments. Throws `invalid_argument` for no key or an invalid line.
 */
export function readClusterKeyFile(path: string): Keys {
  try {
    const lines = readFileSync(path, 'utf8').split(/[\r\n]/);
    const [first, ...others] = lines.map((line) => line.trim()).filter((line) => /^[^#]/.test(line));
    if (first === undefined) throw new Error('it has no key');
    if ([first, ...others].every(isClusterKey)) return [first, ...others];
    throw new Error('each line must be a key of at most 512 printable ASCII characters without spaces');
  } catch (error) {
    throw new HoldfastError('invalid_argument', `${path} cannot be used: ${describeError(error)}.`);
  }
}

/**
 * Makes the process read its cluster keys from a file and reload them when it changes. Returns the key to
 * send. `inherited` is a key that the file had when a parent process read it. Throws as `readClusterKeyFile`
 * does.
 */
export function useClusterKeyFile(path: string, inherited?: string): string {
  const keys = readClusterKeyFile(path);
  if (inherited !== undefined) given.add(inherited);
  use(keys);
  file = path;
  readAtMs = performance.now();
  return keys[0];
}

/** Makes the process also accept `secondary` in place of `key`, and returns `key`. */
export function acceptSecondaryClusterKey(
  key: string | undefined,
  secondary: string | undefined,
): string | undefined {
  if (key !== undefined && secondary !== undefined) use([key, secondary]);
  return key;
}

function use(keys: Keys): void {
  current = keys;
  given.add(keys[0]);
}

/**
 * Returns the keys accepted in place of `key`, starting with the key to send. Returns undefined if `key` was
 * never set up for rotation in this process.
 */
export function acceptedClusterKeys(key: string): Keys | undefined {
  if (!given.has(key)) return undefined;
  const isStale = performance.now() - readAtMs >= clusterKeyReloadIntervalMs;
  if (file !== undefined && isStale) reload(file);
  return current;
}

function reload(path: string): void {
  const previous = current;
  readAtMs = performance.now();

  let keys: Keys;
  try {
    keys = readClusterKeyFile(path);
  } catch (error) {
    const text = `${describeError(error)} The previous cluster keys stay in use.`;
    if (text !== problem) process.emitWarning(text);
    problem = text;
    return;
  }
  use(keys);
  problem = undefined;

  if (keys.join(' ') === previous?.join(' ')) return;
  const sentKey = keys[0] === previous?.[0] ? 'the same key' : 'a new key';
  reportChange?.(`The cluster keys changed: this process sends ${sentKey}, and accepts ${keys.length}.`);
}

/** Returns the key that has replaced `key`, or `key` itself. */
export const currentClusterKey = (key: string): string => acceptedClusterKeys(key)?.[0] ?? key;

/**
 * Returns the headers of a request to an internal endpoint. The object follows a rotation of the key, so it
 * can be kept: `const headers = keyHeaders(env.clusterKey)`.
 */
export function keyHeaders(key: string | undefined): Readonly<Record<string, string>> {
  if (key === undefined) return {};
  return {
    get [keyHeader]() {
      return currentClusterKey(key);
    },
  };
}
