/**
 * Reads the binary entries and snapshots that 0.10.0 and earlier releases stored. All numbers are
 * variable-length, and a price is text. The version follows the first byte of the first entry, and of a
 * snapshot's first part.
 */

import { ByteReader, MalformedBytes } from 'holdfast/std';
import type { Product } from '../product.ts';
import type {
  ProductQuantity,
  PurchaseRefusal,
  RequestId,
  ReservationOutcome,
  StockLedgerEntry,
} from './core/entries.ts';
import type { SnapshotPart } from './core/ledger.ts';
import type { StockedProduct } from './core/stock.ts';

const entryVersion = 1;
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

/** Throws `MalformedBytes` for data that no release wrote. */
export function decodeBinaryEntry(bytes: Uint8Array): StockLedgerEntry {
  const reader = new ByteReader(bytes);
  const entry = readEntry(reader);
  reader.end();
  return entry;
}

function readEntry(reader: ByteReader): StockLedgerEntry {
  const kind = reader.u8();
  switch (kind) {
    case kinds.opened:
      readVersion(reader, entryVersion);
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

/** Throws `MalformedBytes` for data that no release wrote. */
export function decodeBinarySnapshotPart(bytes: Uint8Array): SnapshotPart {
  const reader = new ByteReader(bytes);
  const part = readSnapshotPart(reader);
  reader.end();
  return part;
}

function readSnapshotPart(reader: ByteReader): SnapshotPart {
  const kind = reader.u8();
  if (kind === parts.stock) {
    const version = readVersion(reader, snapshotVersion);
    const settledBelow = reader.varint();
    return { kind: 'stock', settledBelow, holdings: list(reader, () => readHolding(reader, version)) };
  }
  if (kind !== parts.verdicts) throw new MalformedBytes(`A snapshot has no part of kind ${kind}.`);
  return { kind: 'verdicts', verdicts: list(reader, () => [readId(reader), readVerdict(reader)] as const) };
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

function readId(reader: ByteReader): RequestId {
  return reader.u8() === 0 ? reader.varint() : reader.text();
}

function readPieces(reader: ByteReader): ProductQuantity {
  return { name: reader.text(), quantity: reader.varint() };
}

/** A stored product lacks any field that was added to the schema after it was written. */
function readProduct(reader: ByteReader): Product {
  return { name: reader.text(), price: Number(reader.text()), quantity: reader.varint() } as Product;
}

function readHolding(reader: ByteReader, version: number): StockedProduct {
  const product = readProduct(reader);
  const restocked = reader.varint();
  const taken = reader.varint();
  const released = reader.varint();
  const withdrawn = version === 1 ? 0 : reader.varint();
  return { product, restocked, taken, released, withdrawn };
}

function readRefusal(reader: ByteReader): PurchaseRefusal {
  const why = refusals[reader.u8()];
  if (why === undefined) throw new MalformedBytes('There is no such refusal.');
  return why;
}

function readVerdict(reader: ByteReader): ReservationOutcome {
  const kind = reader.u8();
  if (kind === kinds.taken) return { kind: 'taken', pieces: readPieces(reader) };
  if (kind === kinds.refused) return { kind: 'refused', why: readRefusal(reader) };
  if (kind === kinds.released) return { kind: 'released', isBack: reader.u8() === 1 };
  throw new MalformedBytes(`There is no verdict of kind ${kind}.`);
}
