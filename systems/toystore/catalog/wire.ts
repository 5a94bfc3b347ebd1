/**
 * The journal's format. An entry of the ledger, or a part of its snapshot, is one JSON object with a
 * `version` and a `kind`. A product is stored whole, with whatever fields it has.
 */

import { MalformedBytes } from 'holdfast/std';
import { decodeBinaryEntry, decodeBinarySnapshotPart } from './binary-records.ts';
import type { StockLedgerEntry } from './core/entries.ts';
import { type SnapshotPart, StockLedger } from './core/ledger.ts';
import { Stock } from './core/stock.ts';
import { ReservationOutcomes } from './core/verdicts.ts';
import { limits } from './limits.ts';

/** Versions 1 and 2 are binary, and begin with a byte from 1 to 7. */
const version = 3;
const openingBrace = 0x7b;

export function encodeStockLedgerEntry(entry: StockLedgerEntry): Uint8Array {
  return encode(entry);
}

/** Throws `MalformedBytes` for data that no version up to this one writes. */
export function decodeStockLedgerEntry(bytes: Uint8Array): StockLedgerEntry {
  return decode(bytes, decodeBinaryEntry);
}

/** Captures the ledger now and yields it in parts, unaffected by later changes. */
export function createSnapshotSource({ stock, verdicts }: StockLedger): () => Uint8Array | undefined {
  const { holdings, source } = stock;
  const parts: SnapshotPart[] = [{ kind: 'stock', settledBelow: verdicts.settledBelow, source, holdings }];

  const all = verdicts.entries();
  for (let from = 0; from < all.length; from += limits.partVerdicts) {
    parts.push({ kind: 'verdicts', verdicts: all.slice(from, from + limits.partVerdicts) });
  }

  return () => {
    const part = parts.shift();
    return part === undefined ? undefined : encode(part);
  };
}

/** Applies the next part of a snapshot and returns the ledger. Throws `MalformedBytes`. */
export function applyStockLedgerSnapshotChunk(ledger: StockLedger, bytes: Uint8Array): StockLedger {
  const part = decode(bytes, decodeBinarySnapshotPart);
  if (part.kind === 'stock') {
    return new StockLedger(new Stock(part), new ReservationOutcomes(part.settledBelow));
  }

  for (const [id, verdict] of part.verdicts) ledger.verdicts.note(id, verdict);
  return ledger;
}

function encode(record: StockLedgerEntry | SnapshotPart): Uint8Array {
  return Buffer.from(JSON.stringify({ version, ...record }));
}

/** The journal has verified the checksum, so a record of this version is one that `encode` wrote. */
function decode<Stored>(bytes: Uint8Array, decodeBinary: (bytes: Uint8Array) => Stored): Stored {
  if (bytes[0] !== openingBrace) return decodeBinary(bytes);

  const { version: storedVersion, ...record } = parseJson(bytes);
  if (storedVersion !== version)
    throw new MalformedBytes(`It has version ${storedVersion}, not ${version}.`);
  return record as Stored;
}

const utf8 = new TextDecoder();

function parseJson(bytes: Uint8Array): Record<string, unknown> {
  try {
    return JSON.parse(utf8.decode(bytes));
  } catch (cause) {
    throw new MalformedBytes('A record is not valid JSON.', { cause });
  }
}
