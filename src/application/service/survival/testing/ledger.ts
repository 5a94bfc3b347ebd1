import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** One process's record of an event in a request. */
export interface RequestLedgerEntry {
  /** `seen`: it arrived. `gone`: its caller disconnected before the response. `ended`: handling finished. */
  readonly what: 'seen' | 'gone' | 'ended';
  readonly by: string;
  readonly id: string;
  readonly method: string;
  /** The attempt number from the request's header, 1 by default. */
  readonly attempt: number;
  /** The remaining time from the request's timeout header. */
  readonly remainingMs?: number | undefined;
  /** The error code, if the request ended in an error. */
  readonly code?: string | undefined;
  readonly atMs: number;
}

/** A clock that the processes of one machine share. */
export function epochMs(): number {
  return performance.timeOrigin + performance.now();
}

/** Returns a function that writes entries synchronously, so that they survive kill -9. */
export function openRequestLedgerWriter(file: string): (entry: Omit<RequestLedgerEntry, 'atMs'>) => void {
  const descriptor = openSync(file, 'a');
  return (entry) => writeSync(descriptor, `${JSON.stringify({ ...entry, atMs: epochMs() })}\n`);
}

/** A file in which several processes record the requests that they receive. */
export class RequestLedger {
  readonly file: string;
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'holdfast-survival-'));

  constructor() {
    this.file = path.join(this.#folder, 'ledger.jsonl');
    writeFileSync(this.file, '');
  }

  entries(): RequestLedgerEntry[] {
    const lines = readFileSync(this.file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as RequestLedgerEntry);
  }

  seen(): RequestLedgerEntry[] {
    return this.entries().filter(({ what }) => what === 'seen');
  }

  /** Ids of requests with this method that reached instances more than once. */
  repeated(method: string): string[] {
    const counts = new Map<string, number>();
    for (const entry of this.seen()) {
      if (entry.method === method) counts.set(entry.id, (counts.get(entry.id) ?? 0) + 1);
    }
    return [...counts].flatMap(([id, count]) => (count > 1 ? [id] : []));
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
