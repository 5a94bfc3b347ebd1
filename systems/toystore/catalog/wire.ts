import { ByteReader, ByteWriter, MalformedBytes, unreachable } from 'holdfast/std';
import type {
  Product,
  ProductQuantity,
  PurchaseRefusal,
  RequestId,
  ReservationOutcome,
  StockLedgerEntry,
} from './core/entries.ts';
import { StockLedger } from './core/ledger.ts';
import { Stock, type StockedProduct } from './core/stock.ts';
import { ReservationOutcomes } from './core/verdicts.ts';
import { limits } from './limits.ts';

/**
 * The journal format of the ledger's entries and snapshots. All numbers are variable-length. A price is
 * stored as text, so that it stays exact. The version follows the first byte of the first entry, and of a
 * snapshot's first part.
 */
export const wireVersion = 1;
/** Version 1 of a snapshot has no count of withdrawn stock. */
const snapshotVersion = 2;

const kinds = {
  opened: 1,
  taken: 2,
  refused: 3,
  released: 4,
  restocked: 5,
  listed: 6,
  withdrawn: 7,
} as const;
const parts = { stock: 1, verdicts: 2 } as const;
const refusals: readonly PurchaseRefusal[] = ['unknown-product', 'not-enough-stock'];

const writer = new ByteWriter();

export function encodeStockLedgerEntry(entry: StockLedgerEntry): Uint8Array {
  writer.u8(kinds[entry.kind]);
  switch (entry.kind) {
    case 'opened':
      writer.varint(wireVersion);
      writeProducts(entry.products);
      break;
    case 'listed':
      writeProducts(entry.products);
      break;
    case 'taken':
      writeId(entry.id);
      writePieces(entry.pieces);
      writer.varint(entry.settledBelow);
      break;
    case 'refused':
      writeId(entry.id);
      writer.u8(refusals.indexOf(entry.why));
      writer.varint(entry.settledBelow);
      break;
    case 'released':
      writeId(entry.id);
      writer.u8(entry.pieces === undefined ? 0 : 1);
      if (entry.pieces !== undefined) writePieces(entry.pieces);
      break;
    case 'withdrawn':
    case 'restocked':
      writePieces(entry.pieces);
      break;
    default:
      unreachable(entry);
  }
  return writer.take();
}

/** Throws `MalformedBytes` for data that no version up to this one writes. */
export function decodeStockLedgerEntry(bytes: Uint8Array): StockLedgerEntry {
  const reader = new ByteReader(bytes);
  const entry = readEntry(reader);
  reader.end();
  return entry;
}

function readEntry(reader: ByteReader): StockLedgerEntry {
  const kind = reader.u8();
  switch (kind) {
    case kinds.opened:
      readVersion(reader, wireVersion);
      return { kind: 'opened', products: list(reader, readProduct) };
    case kinds.taken:
      return {
        kind: 'taken',
        id: readId(reader),
        pieces: readPieces(reader),
        settledBelow: reader.varint(),
      };
    case kinds.refused:
      return {
        kind: 'refused',
        id: readId(reader),
        why: readRefusal(reader),
        settledBelow: reader.varint(),
      };
    case kinds.released:
      return {
        kind: 'released',
        id: readId(reader),
        pieces: reader.u8() === 0 ? undefined : readPieces(reader),
      };
    case kinds.listed:
      return { kind: 'listed', products: list(reader, readProduct) };
    case kinds.withdrawn:
      return { kind: 'withdrawn', pieces: readPieces(reader) };
    case kinds.restocked:
      return { kind: 'restocked', pieces: readPieces(reader) };
    default:
      throw new MalformedBytes(`There is no entry of kind ${kind}.`);
  }
}

/** Captures the ledger now and yields it in parts, unaffected by later changes. */
export function createSnapshotSource({ stock, verdicts }: StockLedger): () => Uint8Array | undefined {
  writer.u8(parts.stock);
  writer.varint(snapshotVersion);
  writer.varint(verdicts.settledBelow);
  writer.varint(stock.holdings.length);
  for (const holding of stock.holdings) {
    writeProduct(holding);
    writer.varint(holding.restocked);
    writer.varint(holding.taken);
    writer.varint(holding.released);
    writer.varint(holding.withdrawn);
  }
  let first: Uint8Array | undefined = writer.take();
  const left = verdicts.entries();
  let at = 0;
  return () => {
    if (first !== undefined) {
      const part = first;
      first = undefined;
      return part;
    }
    if (at >= left.length) return undefined;
    const these = left.slice(at, at + limits.partVerdicts);
    at += these.length;
    writer.u8(parts.verdicts);
    writer.varint(these.length);
    for (const [id, verdict] of these) {
      writeId(id);
      writeVerdict(verdict);
    }
    return writer.take();
  };
}

/** Applies the next part of a snapshot and returns the ledger. Throws `MalformedBytes`. */
export function applyStockLedgerSnapshotChunk(ledger: StockLedger, bytes: Uint8Array): StockLedger {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  if (kind === parts.stock) {
    const version = readVersion(reader, snapshotVersion);
    const settledBelow = reader.varint();
    const stock = new Stock(list(reader, () => readHolding(reader, version)));
    reader.end();
    return new StockLedger(stock, new ReservationOutcomes(settledBelow));
  }
  if (kind !== parts.verdicts) throw new MalformedBytes(`A snapshot has no part of kind ${kind}.`);
  for (const [id, verdict] of list(reader, (each) => [readId(each), readVerdict(each)] as const)) {
    ledger.verdicts.note(id, verdict);
  }
  reader.end();
  return ledger;
}

function readVersion(reader: ByteReader, latest: number): number {
  const version = reader.varint();
  if (version < 1 || version > latest)
    throw new MalformedBytes(`It has version ${version}, not ${latest}.`);
  return version;
}

function list<Each>(reader: ByteReader, read: (reader: ByteReader) => Each): Each[] {
  return Array.from({ length: reader.count(2) }, () => read(reader));
}

function writeId(id: RequestId): void {
  writer.u8(typeof id === 'number' ? 0 : 1);
  if (typeof id === 'number') writer.varint(id);
  else writer.text(id);
}

function readId(reader: ByteReader): RequestId {
  return reader.u8() === 0 ? reader.varint() : reader.text();
}

function writePieces({ name, quantity }: ProductQuantity): void {
  writer.text(name);
  writer.varint(quantity);
}

function readPieces(reader: ByteReader): ProductQuantity {
  return { name: reader.text(), quantity: reader.varint() };
}

function writeProducts(products: readonly Product[]): void {
  writer.varint(products.length);
  for (const product of products) writeProduct(product);
}

function writeProduct({ name, price, quantity }: Product): void {
  writer.text(name);
  writer.text(String(price));
  writer.varint(quantity);
}

function readProduct(reader: ByteReader): Product {
  return { name: reader.text(), price: Number(reader.text()), quantity: reader.varint() };
}

function readHolding(reader: ByteReader, version: number): StockedProduct {
  const product = readProduct(reader);
  const restocked = reader.varint();
  const taken = reader.varint();
  const released = reader.varint();
  const withdrawn = version === 1 ? 0 : reader.varint();
  return { ...product, restocked, taken, released, withdrawn };
}

function readRefusal(reader: ByteReader): PurchaseRefusal {
  const why = refusals[reader.u8()];
  if (why === undefined) throw new MalformedBytes('There is no such refusal.');
  return why;
}

function writeVerdict(verdict: ReservationOutcome): void {
  writer.u8(kinds[verdict.kind]);
  if (verdict.kind === 'taken') writePieces(verdict.pieces);
  else writer.u8(verdict.kind === 'refused' ? refusals.indexOf(verdict.why) : verdict.isBack ? 1 : 0);
}

function readVerdict(reader: ByteReader): ReservationOutcome {
  const kind = reader.u8();
  if (kind === kinds.taken) return { kind: 'taken', pieces: readPieces(reader) };
  if (kind === kinds.refused) return { kind: 'refused', why: readRefusal(reader) };
  if (kind === kinds.released) return { kind: 'released', isBack: reader.u8() === 1 };
  throw new MalformedBytes(`There is no verdict of kind ${kind}.`);
}
