import { compareVersions, decodeToken, type State, versionOf, type Write } from 'holdfast/causal-store';
import type { SimulatedCausalReplica } from './replica.ts';

/** A write that was acknowledged to a client. */
export interface AcknowledgedWrite {
  readonly token: string;
  readonly by: SimulatedCausalReplica;
  /** The minimum number of replicas that confirmed the write as durable. */
  readonly copies: number;
  /** When the replica acknowledged it, in virtual time. */
  readonly atMs: number;
}

/** A write as it appears in a replica's quarantine file. */
export interface QuarantinedWrite {
  readonly key: string;
  readonly stamp: number;
  readonly dot: string;
}

/** The contents of all replicas' quarantine files. */
export interface QuarantineFileContents {
  readonly setAside: readonly QuarantinedWrite[];
  /** Whether some of the contents are corrupt. */
  readonly isIllegible: boolean;
}

type Version = ReturnType<typeof versionOf>;

/**
 * Checks that every acknowledged write survives. It is not enough that a version vector covers the write's
 * dot (origin and sequence number), because the writes of an abandoned incarnation also count as covered. The
 * write, or a later write to its key, must determine the key's value or be in a quarantine file. Only a write
 * that was durable on a single disk may be lost, and only with that disk.
 */
export class DurabilityCheck {
  /** Every write that some replica has applied, by its dot (origin and sequence number). */
  readonly #writes = new Map<string, Write>();
  readonly #acknowledged: AcknowledgedWrite[] = [];

  applied(write: Write): void {
    this.#writes.set(nameOf(write), write);
  }

  made(acknowledged: AcknowledgedWrite): void {
    this.#acknowledged.push(acknowledged);
  }

  /** Returns the guarantee, if any, that the replicas' final state violates. */
  broken(state: State | undefined, kept: QuarantineFileContents): string | undefined {
    const later = new Later(this.#writes.values(), kept);
    for (const { token, by, copies, atMs } of this.#acknowledged) {
      if (copies < 2 && by.mayHaveLost(atMs)) continue;
      const dots = decodeToken(token, 0);
      const [dot] = dots === 'unknown' ? [] : dots;
      const write = dot === undefined ? undefined : this.#writes.get(nameOf(dot));
      const isThere = dot !== undefined && state?.covers(dot) === true;
      if (isThere && write !== undefined && this.#isKept(write, state.table, later)) continue;
      const what = JSON.stringify(write ?? dots);
      return `a write that ${by.name} acknowledged on ${copies} disks is lost: ${what}`;
    }
    return undefined;
  }

  #isKept(write: Write, table: State['table'], later: Later): boolean {
    if (this.isInEffect(write, table) || later.isSetAside(write)) return true;
    return table.get(write.key) === undefined && (write.value === undefined || later.isDeleted(write));
  }

  /** Whether the write, or a later one, determines its key's value. */
  isInEffect(dot: Pick<Write, 'origin' | 'sequence'>, table: State['table']): boolean {
    const write = this.#writes.get(nameOf(dot));
    const decides = write === undefined ? undefined : table.get(write.key);
    return write !== undefined && decides !== undefined && covers(versionOf(decides), write);
  }
}

/** By key, the writes that may have replaced another write without being the key's final value. */
class Later {
  readonly #deletes = new Map<string, Version[]>();
  readonly #quarantined = new Map<string, Version[]>();

  readonly #isIllegible: boolean;

  constructor(writes: Iterable<Write>, { setAside, isIllegible }: QuarantineFileContents) {
    this.#isIllegible = isIllegible;
    for (const write of writes) {
      if (write.value === undefined) add(this.#deletes, write.key, versionOf(write));
    }
    for (const { key, stamp, dot } of setAside) {
      const [origin = '', sequence] = dot.split(':');
      add(this.#quarantined, key, { stamp, origin, sequence: Number(sequence) });
    }
  }

  isDeleted(write: Write): boolean {
    return this.#deletes.get(write.key)?.some((version) => covers(version, write)) === true;
  }

  isSetAside(write: Write): boolean {
    return (
      this.#isIllegible ||
      this.#quarantined.get(write.key)?.some((version) => covers(version, write)) === true
    );
  }
}

function add(lists: Map<string, Version[]>, key: string, version: Version): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [version]);
  else list.push(version);
}

function covers(version: Version, write: Write): boolean {
  return compareVersions(version, versionOf(write)) >= 0;
}

function nameOf({ origin, sequence }: Pick<Write, 'origin' | 'sequence'>): string {
  return `${origin}:${sequence}`;
}
