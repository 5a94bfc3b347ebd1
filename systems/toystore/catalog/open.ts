import type { DiskFailure, Host } from 'holdfast/host';
import {
  describeDamage,
  type JournalEvent,
  type OpenFailure,
  openJournal,
  type Replay,
} from 'holdfast/journal';
import { HoldfastError, MalformedBytes, type Observe } from 'holdfast/std';
import type { Product } from '../product.ts';
import { Catalog, type CatalogDependencies } from './catalog.ts';
import type { ProductSource, StockLedgerEntry } from './core/entries.ts';
import { StockLedger } from './core/ledger.ts';
import { limits } from './limits.ts';
import { applyStockLedgerSnapshotChunk, decodeStockLedgerEntry, encodeStockLedgerEntry } from './wire.ts';

export interface CatalogOptions extends Pick<CatalogDependencies, 'restockMs' | 'publish'> {
  readonly host: Pick<Host, 'clock' | 'disk'>;
  /** The journal's folder. If undefined, nothing is persisted. */
  readonly folder: string | undefined;
  /** Returns the initial products. It is called only at the very first start. */
  readonly products: () => readonly Product[];
  /** Where `products` come from. */
  readonly productSource?: ProductSource;
  /** Whether to open a journal that has lost acknowledged records. */
  readonly acceptsLoss?: boolean | undefined;
  readonly segmentBytes?: number | undefined;
  /** Called when the journal has failed permanently. The process must exit. */
  readonly fatal: (message: string) => void;
  readonly observe?: Observe<JournalEvent> | undefined;
}

export type OpenedCatalog =
  | {
      readonly ok: true;
      readonly catalog: Catalog;
      /** One sentence for each damaged part of the journal that was dropped. */
      readonly damage: readonly string[];
    }
  | { readonly ok: false; readonly message: string };

/**
 * Opens the catalog from its journal, or starts a new one. `done` is called once, asynchronously. This disk
 * holds the only record of sales. Corruption in the middle of the journal loses acknowledged purchases, whose
 * toys would be sold again, so it is opened only if an operator allows that. Corruption at the very end is an
 * unacknowledged write torn by a power cut, and is dropped. Bit rot in the last write looks the same, so it
 * is reported too.
 */
export function openCatalog(options: CatalogOptions, done: (opened: OpenedCatalog) => void): void {
  if (options.folder === undefined) {
    const ledger = new StockLedger();
    ledger.enter(firstEntry(options));
    const catalog = new Catalog({ ...options, ledger, journal: undefined });
    options.host.clock.setTimer(0, () => done({ ok: true, catalog, damage: [] }));
    return;
  }
  const folder = `${options.folder}/journal`;
  openWith(options, folder, 'stop', (opened) => {
    const where =
      !opened.ok && opened.failure?.kind === 'damaged' ? opened.failure.damage.where : undefined;
    // A damaged snapshot cannot be truncated.
    if (opened.ok || where === undefined || where === 'snapshot') {
      done(opened);
    } else if (where === 'tail' || options.acceptsLoss === true) {
      openWith(options, folder, 'truncate', done);
    } else {
      const advice =
        'Purchases that were acknowledged are missing. Bring the folder back from a copy; or start once ' +
        'with ACCEPT_LOSS=on, to go on with what was written before.';
      done({ ok: false, message: `${opened.message} ${advice}` });
    }
  });
}

function firstEntry({ products, productSource }: CatalogOptions): StockLedgerEntry {
  return { kind: 'opened', products: products(), source: productSource };
}

type Attempt = OpenedCatalog & { readonly failure?: OpenFailure };

function openWith(
  options: CatalogOptions,
  folder: string,
  onDamage: 'stop' | 'truncate',
  done: (attempt: Attempt) => void,
): void {
  const { host, observe, segmentBytes = limits.segmentBytes } = options;
  const { disk, clock } = host;
  const fatal = (failure: DiskFailure): void => options.fatal(failure.message);
  const journalOptions = {
    disk,
    clock,
    folder,
    onDamage,
    observe,
    fatal,
    isOnlyCopy: () => true,
    segmentBytes,
    olderSnapshots: 1,
  } as const;
  const replaying = new Replaying();
  openJournal(journalOptions, replaying, (outcome) => {
    if (!outcome.ok) return done({ ok: false, message: outcome.failure.message, failure: outcome.failure });
    const { journal, recovered } = outcome;
    const { ledger, unreadable } = replaying;
    const run = (): void => {
      const damage = recovered.damage.map((each) => describeDamage(each, folder));
      done({ ok: true, catalog: new Catalog({ ...options, ledger, journal }), damage });
    };
    const fail = (message: string): void => journal.close(() => done({ ok: false, message }));
    if (unreadable !== undefined) {
      return fail(`The journal in ${folder} cannot be read by this version: ${unreadable}`);
    }
    if (ledger.stock.holdings.length > 0) return run();

    // This is the first start, so the products become the first entry.
    let entry: StockLedgerEntry;
    try {
      entry = firstEntry(options);
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      return fail(error.message);
    }
    ledger.enter(entry);
    const isAccepted = journal.append(encodeStockLedgerEntry(entry), run);
    if (!isAccepted) fail('The disk has no space for the journal. Make some, and start again.');
  });
}

/** Rebuilds the ledger from the journal. The bytes are intact, and their content is validated here. */
class Replaying implements Replay {
  ledger = new StockLedger();
  /** The first decoding error. Nothing after it is read. */
  unreadable: string | undefined;

  snapshot(part: Uint8Array): void {
    this.#read(() => {
      this.ledger = applyStockLedgerSnapshotChunk(this.ledger, part);
    });
  }

  record(bytes: Uint8Array): void {
    this.#read(() => this.ledger.enter(decodeStockLedgerEntry(bytes)));
  }

  #read(read: () => void): void {
    if (this.unreadable !== undefined) return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.unreadable = error.message;
    }
  }
}
