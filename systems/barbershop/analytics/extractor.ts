import { HoldfastError } from 'holdfast';
import { type EventFeed, openFeed } from 'holdfast/events';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import {
  type EtlRowBatch,
  type ExportCursor,
  type ExportedRowsPage,
  emptyEtlRowBatch,
  rowCountOf,
  type SourceTableName,
  tableExportUrlPrefix,
} from '../contracts/warehouse.ts';
import { limits } from './limits.ts';
import type { EtlSource } from './sources.ts';
import { sqlStringLiteral } from './sql-literal.ts';
import type { EtlCheckpoint } from './warehouse/warehouse.ts';
import type { WarehouseClient } from './warehouse-client.ts';

export type ExtractorContext = Pick<ServiceContext, 'name' | 'calls' | 'env' | 'host' | 'log'>;

/**
 * Loads one source. The first run reads the retained events, then the exported tables, then the events since.
 * The tables supply changes that an older release made without an event, and the later events supply changes
 * and deletions made while the tables were read.
 */
export class EtlExtractor {
  readonly source: EtlSource;
  /** Rows loaded since the process started. */
  rows = 0;
  /** The progress of the current run, from 0 to 1. */
  share = 0;
  readonly #warehouse: WarehouseClient;
  readonly #context: ExtractorContext;
  readonly #feed: EventFeed;
  #checkpoint: EtlCheckpoint;

  constructor(
    source: EtlSource,
    warehouse: WarehouseClient,
    saved: EtlCheckpoint | undefined,
    context: ExtractorContext,
  ) {
    this.source = source;
    this.#warehouse = warehouse;
    this.#context = context;
    this.#feed = openFeed('warehouse', source.events, context);

    const { backfill, exportVersion } = this.#beginning;
    this.#checkpoint = saved ?? this.#beginning;
    if (this.#checkpoint.exportVersion !== exportVersion)
      this.#checkpoint = { ...this.#checkpoint, backfill, exportVersion };
  }

  get asOfMs(): number | undefined {
    return this.#checkpoint.asOfMs;
  }

  /**
   * Loads everything that the source has committed so far. After a failure, the batches already loaded are
   * kept.
   */
  async catchUp(signal: AbortSignal): Promise<void> {
    this.share = 0;
    await this.#readEvents(signal);
    while (this.#checkpoint.backfill.tables.length > 0) {
      while (this.#checkpoint.backfill.tables.length > 0) await this.#backfill(signal);
      await this.#readEvents(signal);
    }
    this.share = 1;
  }

  /** Records that the reports include everything that the source committed up to this time. */
  async complete(asOfMs: number): Promise<void> {
    if (this.#checkpoint.needsScrub) {
      await this.#warehouse.call('scrub');
      await this.#commit(emptyEtlRowBatch(), { needsScrub: undefined });
    }

    // The time alone is not worth starting DuckDB. If it is lost, an earlier one is still true.
    this.#checkpoint = { ...this.#checkpoint, asOfMs };
    await this.#warehouse.saveIfRunning(this.source.service, this.#checkpoint);
  }

  async #readEvents(signal: AbortSignal): Promise<void> {
    const head = await this.#feed.head(signal);
    const start = this.#checkpoint.cursor.position;
    do {
      const [batch, isFull] = this.#newBatch();
      let { cursor, backfill, needsScrub } = this.#checkpoint;
      do {
        const page = await this.#feed.read(cursor, { committed: this.#checkpoint.cursor, signal });
        if (cursor.stream !== '' && page.cursor.stream !== cursor.stream) {
          await this.#startOver();
          return this.#readEvents(signal);
        }
        if (page.missed > 0) {
          this.#warn(`${page.missed} events had expired, so the tables are read again.`);
          backfill = this.#beginning.backfill;
        }
        if (page.lost > 0) {
          this.#warn(`It has lost ${page.lost} events, whose facts remain. The tables are read again.`);
          backfill = this.#beginning.backfill;
        }
        for (const event of page.events) this.source.stage(event, batch);
        if (page.events.some((event) => this.source.needsBackfill?.(event)))
          backfill = this.#beginning.backfill;
        if (page.events.some((event) => this.source.needsScrub?.(event))) needsScrub = true;
        cursor = page.cursor;
      } while (cursor.position < head && !isFull());
      const { stream, position, mark } = this.#checkpoint.cursor;
      if (cursor.position !== position || cursor.stream !== stream || cursor.mark !== mark)
        await this.#commit(batch, { cursor, backfill, needsScrub });
      if (backfill.tables.length === 0 && head > start)
        this.share = Math.max(this.share, Math.min(1, (cursor.position - start) / (head - start)));
    } while (this.#checkpoint.cursor.position < head);
  }

  /** Loads one batch of the first table that the backfill has not finished. */
  async #backfill(signal: AbortSignal): Promise<void> {
    const [batch, isFull] = this.#newBatch();
    let { tables, after } = this.#checkpoint.backfill;
    const table = tables[0] as SourceTableName;
    // The barbers table is replaced rather than appended to, because barbers who are no longer exported have
    // been deleted.
    const first = table === 'barbers' && after[0] === 0 ? 'TRUNCATE dim_barber' : undefined;
    do {
      const { rows, lastId } = await this.#page(table, after, signal);
      const last = rows.at(-1);
      if (last === undefined) {
        [tables, after] = [tables.slice(1), [0, 0]];
        break;
      }
      (batch[table] as unknown[]).push(...rows);
      after = [last[0], table === 'messages' ? Number(last[1]) : 0];
      // Progress is measured on the last table only, which is by far the largest.
      if (tables.length === 1) this.share = Math.min(1, after[0] / lastId);
    } while (!isFull());
    await this.#commit(batch, { backfill: { tables, after } }, first);
  }

  async #page(table: SourceTableName, after: ExportCursor, signal: AbortSignal): Promise<ExportedRowsPage> {
    const { calls, env } = this.#context;
    const response = await calls.request(this.source.service, {
      path: `${tableExportUrlPrefix}/${table}?after=${after.join(',')}`,
      headers: keyHeaders(env.clusterKey),
      timeoutMs: limits.pageTimeoutMs,
      attemptTimeoutMs: limits.pageTimeoutMs,
      signal,
    });
    if (response.status === 200) return response.json() as ExportedRowsPage;
    throw new HoldfastError('unavailable', `The export of ${table} ended with status ${response.status}.`);
  }

  /**
   * Starts over because the source has a new database, whose ids refer to other rows. The old facts move to
   * Parquet files.
   */
  async #startOver(): Promise<void> {
    const prefix = `${this.#warehouse.file}.${this.#checkpoint.cursor.stream}`;
    const moves = this.source.targets.map(
      (table) => `COPY ${table} TO ${sqlStringLiteral(`${prefix}.${table}.parquet`)}; TRUNCATE ${table};`,
    );
    const first = `${moves.join('')} UPDATE warehouse SET needs_rebuild = true`;

    // DuckDB's process may have died just after it committed this. A second move would empty the files.
    const saved = (await this.#warehouse.call('checkpoints')).get(this.source.service);
    const isMoved = saved?.cursor.stream !== this.#checkpoint.cursor.stream;
    await this.#commit(emptyEtlRowBatch(), this.#beginning, isMoved ? undefined : first);

    await this.#warehouse.call('rebuild');
    this.#warn(
      `Its database was replaced, so it is loaded again. The old facts are in ${prefix}.*.parquet.`,
    );
  }

  async #commit(batch: EtlRowBatch, change: Partial<EtlCheckpoint>, first?: string): Promise<void> {
    const checkpoint = { ...this.#checkpoint, ...change };
    await this.#warehouse.call('load', batch, { source: this.source.service, checkpoint }, first);
    this.#checkpoint = checkpoint;
    this.rows += rowCountOf(batch);
  }

  #newBatch(): [batch: EtlRowBatch, isFull: () => boolean] {
    const { clock } = this.#context.host;
    const batch = emptyEtlRowBatch();
    const endMs = clock.nowMs() + limits.batchMs;
    return [batch, () => rowCountOf(batch) >= limits.batchRowsMax || clock.nowMs() >= endMs];
  }

  #warn(error: string): void {
    this.#context.log.warn({ source: this.source.service, error });
  }

  get #beginning(): EtlCheckpoint {
    const { tables, exportVersion } = this.source;
    const backfill = { tables, after: [0, 0] as const };
    return { cursor: { stream: '', position: 0 }, backfill, exportVersion, asOfMs: undefined };
  }
}
