import { HoldfastError } from 'holdfast';
import { describeError } from 'holdfast/std';
import type { EtlRunResult } from '../contracts/warehouse.ts';
import { EtlExtractor, type ExtractorContext } from './extractor.ts';
import { etlSources } from './sources.ts';
import type { EtlCheckpoint } from './warehouse/warehouse.ts';
import type { WarehouseClient } from './warehouse-client.ts';

export interface EtlDependencies {
  readonly warehouse: WarehouseClient;
  readonly checkpoints: ReadonlyMap<string, EtlCheckpoint>;
}

/** Runs the extractors at the start and on request, one run at a time. */
export class EtlPipeline {
  readonly #parts: EtlDependencies;
  readonly #context: ExtractorContext;
  readonly #extractors: readonly EtlExtractor[];
  readonly #closing = new AbortController();
  readonly #loop: Promise<void>;
  /** The next queued run. All requests that arrive before it starts share it. */
  #next: (PromiseWithResolvers<EtlRunResult> & { rebuilds: boolean }) | undefined;
  #wake = (): void => {};
  #rebuildShare: number | undefined;
  #rowsBefore = 0;
  #lastError = '';

  constructor(parts: EtlDependencies, context: ExtractorContext) {
    const { warehouse, checkpoints } = parts;
    this.#parts = parts;
    this.#context = context;
    this.#extractors = etlSources.map(
      (source) => new EtlExtractor(source, warehouse, checkpoints.get(source.service), context),
    );
    this.#loop = this.#repeat();
  }

  /**
   * Resolves once everything committed before this call is in the reports. Rejects with `unavailable` if a
   * source could not be read, after loading the others.
   */
  run({ rebuilds = false } = {}): Promise<EtlRunResult> {
    if (this.#closing.signal.aborted) return Promise.reject(unavailable('Analytics is stopping.'));
    this.#next ??= { ...Promise.withResolvers<EtlRunResult>(), rebuilds };
    this.#next.rebuilds ||= rebuilds;
    this.#wake();
    return this.#next.promise;
  }

  /** The time up to which all sources are loaded, or null if a source has never been loaded. */
  get asOf(): string | null {
    const atMs = Math.min(...this.#extractors.map(({ asOfMs }) => asOfMs ?? 0));
    return atMs === 0 ? null : new Date(atMs).toISOString();
  }

  get progress(): { readonly share: number; readonly isRebuilding: boolean; readonly rows: number } {
    return {
      share: this.#rebuildShare ?? Math.min(...this.#extractors.map(({ share }) => share)),
      isRebuilding: this.#rebuildShare !== undefined,
      rows: this.#rows - this.#rowsBefore,
    };
  }

  close(): Promise<void> {
    this.#closing.abort();
    this.#wake();
    return this.#loop;
  }

  /**
   * The loop that starts all runs. They do not start inside a request, because their calls would inherit its
   * deadline.
   */
  async #repeat(): Promise<void> {
    const { log } = this.#context;
    while (!this.#closing.signal.aborted) {
      const requested = this.#next;
      this.#next = undefined;
      try {
        const result = await this.#runOnce(requested?.rebuilds === true);
        requested?.resolve(result);
        if (this.#lastError !== '') log.info('ETL caught up', { rows: result.rows });
        this.#lastError = '';
      } catch (cause) {
        const error = describeError(cause);
        requested?.reject(unavailable(error));
        if (error !== this.#lastError && !this.#closing.signal.aborted)
          log.warn({ status: 'ETL delayed', error });
        this.#lastError = error;
      }
      if (this.#next !== undefined || this.#closing.signal.aborted) continue;
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await promise;
    }
    this.#next?.reject(unavailable('Analytics is stopping.'));
  }

  async #runOnce(rebuilds: boolean): Promise<EtlRunResult> {
    const { warehouse } = this.#parts;
    const startMs = Math.floor(this.#context.host.clock.wallMs());
    this.#rowsBefore = this.#rows;
    for (const extractor of this.#extractors) extractor.share = 0;
    const problems: string[] = [];
    const loaded: EtlExtractor[] = [];
    await Promise.all(
      this.#extractors.map((extractor) =>
        extractor.catchUp(this.#closing.signal).then(
          () => loaded.push(extractor),
          (error) => problems.push(`${extractor.source.service} was not loaded: ${describeError(error)}`),
        ),
      ),
    );
    if (rebuilds || (await warehouse.needsRebuild())) await this.#rebuild();
    for (const extractor of loaded) await extractor.complete(startMs);
    if (problems.length > 0) throw unavailable(problems.sort().join(' '));
    return { as_of: this.asOf, rows: this.#rows - this.#rowsBefore };
  }

  async #rebuild(): Promise<void> {
    try {
      await this.#parts.warehouse.rebuild((share) => {
        this.#rebuildShare = share;
      }, this.#closing.signal);
    } finally {
      this.#rebuildShare = undefined;
    }
  }

  get #rows(): number {
    return this.#extractors.reduce((sum, { rows }) => sum + rows, 0);
  }
}

const unavailable = (text: string): HoldfastError =>
  new HoldfastError('unavailable', text, { retryAfterMs: 1_000 });
