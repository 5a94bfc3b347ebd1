import { type FSWatcher, watch } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { decodeTextFile } from '../../../foundation/text-files/index.ts';
import type { GatewayConfig } from '../../../operations/topology/index.ts';
import { limits } from './limits.ts';
import { parseGatewayConfig } from './parse.ts';

/** The state of a config file. */
export interface ConfigFileState {
  readonly file: string;
  /** The text of the active config. */
  readonly inForce: string;
  /** When it became active, in milliseconds since the Unix epoch, or null if it has been since the start. */
  readonly sinceMs: number | null;
  /** The last rejected change, while the file still contains it; otherwise null. */
  readonly refused: {
    readonly atMs: number;
    /** `gateway.json:3:15 routes[0].prefix: must be ...`, a line for each mistake. */
    readonly why: string;
    /** The content of the file, or null if it cannot be read. */
    readonly text: string | null;
  } | null;
}

export interface ConfigWatchOptions<Config = GatewayConfig> {
  readonly clock: Clock;
  /** Called with a new, valid config. */
  readonly changed: (config: Config) => void;
  /** Called once for each invalid state of the file. The last valid config stays active. */
  readonly refused: (why: string) => void;
}

/**
 * A gateway's config file, which may change at run time. Its folder is watched instead of the file, because
 * editors and Kubernetes replace the file.
 */
export class WatchedGatewayConfigFile {
  /** What the file held when it was opened. */
  readonly config: GatewayConfig;
  readonly #file: string;
  #active: Pick<ConfigFileState, 'inForce' | 'sinceMs'>;
  #refused: ConfigFileState['refused'] = null;
  #watch: ConfigWatchOptions | undefined;
  #watcher: FSWatcher | undefined;
  #timer: Timer | undefined;
  /** The last content read, valid or not, or the reason why the file could not be read. */
  #seen: string;
  /** Content that was invalid at the first read, perhaps because it was half written. */
  #invalidOnce: string | undefined;
  #isReading = false;

  /**
   * Rejects with `invalid_argument` if the file is unreadable or invalid, because there is no earlier config
   * to fall back on.
   */
  static async open(file: string): Promise<WatchedGatewayConfigFile> {
    const content = await read(file);
    if (content.text === undefined) throw new HoldfastError('invalid_argument', content.why);
    return new WatchedGatewayConfigFile(file, content.text);
  }

  private constructor(file: string, seen: string) {
    this.#file = file;
    this.#seen = seen;
    this.#active = { inForce: seen, sinceMs: null };
    this.config = parseGatewayConfig(seen, file);
  }

  get state(): ConfigFileState {
    return { file: this.#file, ...this.#active, refused: this.#refused };
  }

  /** Reports changes since the file was opened, until `close`. */
  watch(watch: ConfigWatchOptions): void {
    this.#watch = watch;
    this.#watchFolder();
    this.#readIn(limits.settleMs);
  }

  close(): void {
    this.#watch = undefined;
    this.#watcher?.close();
    this.#timer?.cancel();
  }

  /** If the watch fails, polling still finds changes, only later. */
  #watchFolder(): void {
    try {
      const watcher = watch(dirname(this.#file), () => this.#readIn(limits.settleMs));
      watcher.on('error', () => watcher.close());
      this.#watcher = watcher;
    } catch {}
  }

  #readIn(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#watch?.clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      // Reads run one at a time. Otherwise an older text could be applied last.
      if (this.#isReading) this.#readIn(limits.settleMs);
      else void this.#reload();
    });
  }

  async #reload(): Promise<void> {
    this.#isReading = true;
    const text = await read(this.#file);
    this.#isReading = false;
    if (this.#watch === undefined) return;
    const state = text.text ?? text.why;
    const needsSecondRead = state !== this.#seen && !this.#apply(this.#watch, text, state);
    if (needsSecondRead) this.#readIn(limits.secondLookMs);
    else if (this.#timer === undefined) this.#readIn(limits.lookMs);
  }

  /** Returns false if the file must be read again. */
  #apply(watch: ConfigWatchOptions, text: FileText, state: string): boolean {
    const outcome = configOrProblems(this.#file, text);
    if (typeof outcome === 'string' && this.#invalidOnce !== state) {
      this.#invalidOnce = state;
      return false;
    }
    this.#seen = state;
    this.#invalidOnce = undefined;
    const atMs = watch.clock.wallMs();
    if (typeof outcome === 'string') {
      this.#refused = { atMs, why: outcome, text: text.text ?? null };
      watch.refused(outcome);
    } else {
      this.#refused = null;
      this.#active = { inForce: state, sinceMs: atMs };
      watch.changed(outcome);
    }
    return true;
  }
}

type FileText = { readonly text: string } | { readonly text?: undefined; readonly why: string };

async function read(file: string): Promise<FileText> {
  try {
    const handle = await open(file);
    try {
      const { size } = await handle.stat();
      if (size > limits.fileBytesMax) {
        return { why: `${file} has ${size} bytes: a config may have ${limits.fileBytesMax}.` };
      }
      return { text: decodeTextFile(await handle.readFile()) };
    } finally {
      await handle.close();
    }
  } catch (error) {
    return { why: `${file} cannot be read: ${describeError(error)}` };
  }
}

/** Returns the parsed config, or a text that lists its problems. */
function configOrProblems(file: string, text: FileText): GatewayConfig | string {
  if (text.text === undefined) return text.why;
  try {
    return parseGatewayConfig(text.text, file);
  } catch (error) {
    if (error instanceof HoldfastError) return error.message;
    throw error;
  }
}
