import { describeError } from '../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { FileWatcher } from './file-watcher.ts';
import type { ServiceSourceFiles } from './sources.ts';

export interface SourceWatcherOptions {
  /** The config's folder. */
  readonly folder: string;
  readonly say: (text: string) => void;
  /** Is called at once for every change. */
  readonly onChange?: (file: string) => void;
  /** Applies a batch of changes. It may include files that nothing loads. */
  readonly apply: (changed: ReadonlySet<string>) => Promise<void>;
}

export interface AffectedService {
  readonly service: string;
  /** A changed file that belongs to it. */
  readonly cause: string;
  readonly toCheck: ReadonlySet<string>;
}

const isModule = (file: string): boolean => /\.[cm]?[jt]sx?$/.test(file);

/**
 * Returns a changed file that calls for a new check of these sources. After a failed check any module does,
 * because it may be the import that was missing.
 */
export function causeAmong(changed: ReadonlySet<string>, { files, error }: ServiceSourceFiles) {
  const own = files.find((file) => changed.has(file));
  return own ?? (error === undefined ? undefined : [...changed].find(isModule));
}

/** The watcher of `up --watch` and `serve --watch`. It knows each service's files, and batches the saves. */
export class SourceWatcher {
  readonly #options: SourceWatcherOptions;
  readonly #sources = new Map<string, ServiceSourceFiles>();
  readonly #files: FileWatcher;
  #changed = new Set<string>();
  #debounce: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(options: SourceWatcherOptions) {
    this.#options = options;
    this.#files = new FileWatcher({
      folder: options.folder,
      onChange: (file) => this.#noteChange(file),
      onError: (error) => this.#report(error),
    });
  }

  /** Runs `work` after all earlier work, as each batch of changes does. */
  enqueue(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error) => this.#report(error));
  }

  /** Watches these files. One that is new here and was saved after `sinceMs` counts as changed. */
  add(files: readonly string[], sinceMs: number): void {
    this.#files.add(files, sinceMs);
  }

  /** Records the result of a check that began at `sinceMs`, and returns all that it knows of the service. */
  record(service: string, { files, error }: ServiceSourceFiles, sinceMs: number): ServiceSourceFiles {
    // The earlier files stay watched, because a failed check may not have reached all of them.
    const earlier = error === undefined ? [] : (this.#sources.get(service)?.files ?? []);
    const sources = { files: [...new Set([...files, ...earlier])], error };
    this.#sources.set(service, sources);
    this.add(sources.files, sinceMs);
    return sources;
  }

  /** Adds files to a service whose check is still in progress. */
  extend(service: string, files: readonly string[], sinceMs: number): void {
    const known = this.#sources.get(service);
    this.record(service, { files: [...(known?.files ?? []), ...files], error: known?.error }, sinceMs);
  }

  /** Whether one of these files was saved after the current batch began. */
  hasLaterChange(files: readonly string[]): boolean {
    return files.some((file) => this.#changed.has(file));
  }

  affectedBy(changed: ReadonlySet<string>): AffectedService[] {
    return [...this.#sources].flatMap(([service, sources]) => {
      const cause = causeAmong(changed, sources);
      // After a failed check, all files are checked again, not only the changed ones.
      const toCheck = sources.error === undefined ? changed : new Set(sources.files);
      return cause === undefined ? [] : [{ service, cause, toCheck }];
    });
  }

  #noteChange(file: string): void {
    this.#changed.add(file);
    this.#options.onChange?.(file);
    clearTimeout(this.#debounce);
    this.#debounce = setTimeout(() => this.enqueue(() => this.#applyBatch()), limits.watchDebounceMs);
  }

  #applyBatch(): Promise<void> {
    const changed = this.#changed;
    this.#changed = new Set();
    return this.#options.apply(changed);
  }

  #report(error: unknown): void {
    this.#options.say(`--watch: ${describeError(error)}`);
  }
}
