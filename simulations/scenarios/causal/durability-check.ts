import { decodeToken } from 'holdfast/causal-store';
import {
  compareVersions,
  type State,
  versionOf,
  type Write,
} from '../../../src/storage/causal-store/index.ts';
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

interface KnownWrite {
  readonly write: Write;
  /** The records that its replica had applied before it, if that was observed. */
  seen: ReadonlyMap<string, number> | undefined;
  /** When each disk is known to have held it, most recently. */
  readonly heldMs: Map<SimulatedCausalReplica, number>;
}

type Dot = Pick<Write, 'origin' | 'sequence'>;

/**
 * Checks that an acknowledged write or delete is lost only with every disk that held it. Otherwise it, or a
 * later write, must decide its key. The one exception is a value that outlives a delete which never saw it,
 * and only if `hasJoins` says that replicas may have been outside each other's store.
 */
export class DurabilityCheck {
  readonly #hasJoins: () => boolean;
  /** Every write that some replica has applied, by its dot (origin and sequence number). */
  readonly #writes = new Map<string, KnownWrite>();
  readonly #writesOfKey = new Map<string, KnownWrite[]>();
  readonly #acknowledged: AcknowledgedWrite[] = [];

  constructor(hasJoins: () => boolean) {
    this.#hasJoins = hasJoins;
  }

  /** `before` is the replica's vector, if it is applying its own new write. */
  held(write: Write, by: SimulatedCausalReplica, atMs: number, before?: ReadonlyMap<string, number>): void {
    const known = this.#writes.get(nameOf(write)) ?? this.#add(write);
    known.heldMs.set(by, atMs);
    if (before !== undefined) known.seen = new Map(before);
  }

  made(acknowledged: AcknowledgedWrite): void {
    this.#acknowledged.push(acknowledged);
  }

  /** Returns a value that is visible at a replica which has applied a write that replaced it. */
  returnedValue(name: string, state: State): string | undefined {
    for (const held of state.table.writes()) {
      if (held.value === undefined) continue;
      const replacement = this.#writesOfKey
        .get(held.key)
        ?.findLast((known) => hasSeen(known, held) && state.covers(known.write));
      if (replacement === undefined) continue;
      const replacedBy = nameOf(replacement.write);
      return `${name} has ${held.key}, which ${replacedBy} replaced, again as of ${nameOf(held)}`;
    }
    return undefined;
  }

  /** Returns the deletes that the replica has applied, and that are later than the key's value. */
  outlivedDeletes(key: string, state: State): Write[] {
    const held = state.table.get(key);
    if (held?.value === undefined) return [];

    const writes = (this.#writesOfKey.get(key) ?? []).map(({ write }) => write);
    return writes.filter(
      (write) => write.value === undefined && isEarlier(held, write) && state.covers(write),
    );
  }

  /** Returns the guarantee, if any, that the replicas' final state violates. */
  broken(state: State): string | undefined {
    for (const { token, by, copies, atMs } of this.#acknowledged) {
      const dots = decodeToken(token, 0);
      const [dot] = dots === 'unknown' ? [] : dots;
      const known = dot && this.#writes.get(nameOf(dot));
      if (known !== undefined && state.covers(known.write) && this.#isKept(known, state)) continue;

      const holders: [SimulatedCausalReplica, number][] = [[by, atMs], ...(known?.heldMs ?? [])];
      const diskCount = new Set(holders.map(([replica]) => replica)).size;
      const areAllLost = holders.every(([replica, heldMs]) => replica.mayHaveLost(heldMs));
      if (areAllLost && (diskCount >= copies || this.#hasJoins())) continue;

      const what = JSON.stringify(known?.write ?? dots);
      return `a write that ${by.name} acknowledged on ${copies} disks is lost: ${what}`;
    }
    return undefined;
  }

  /** Whether the write, or a later one, determines its key's value. */
  isInEffect(dot: Dot, table: State['table']): boolean {
    const write = this.#writes.get(nameOf(dot))?.write;
    const decides = write && table.get(write.key);
    return write !== undefined && decides !== undefined && !isEarlier(decides, write);
  }

  #isKept(known: KnownWrite, { table }: State): boolean {
    const { write } = known;
    if (this.isInEffect(write, table)) return true;

    const held = table.get(write.key);
    const isDeleteSince = (each: KnownWrite): boolean =>
      each.write.value === undefined && !isEarlier(each.write, write);
    const deletes = this.#writesOfKey.get(write.key)?.filter(isDeleteSince) ?? [];
    if (held?.value === undefined) return deletes.length > 0;

    return this.#hasJoins() && !hasSeen(known, held) && deletes.some((each) => !hasSeen(each, held));
  }

  #add(write: Write): KnownWrite {
    const known: KnownWrite = { write, seen: undefined, heldMs: new Map() };
    this.#writes.set(nameOf(write), known);
    const ofKey = this.#writesOfKey.get(write.key) ?? [];
    ofKey.push(known);
    this.#writesOfKey.set(write.key, ofKey);
    return known;
  }
}

function hasSeen({ seen }: KnownWrite, earlier: Write): boolean {
  const { origin, sequence } = versionOf(earlier);
  return (seen?.get(origin) ?? 0) >= sequence;
}

function isEarlier(one: Write, other: Write): boolean {
  return compareVersions(versionOf(one), versionOf(other)) < 0;
}

function nameOf({ origin, sequence }: Dot): string {
  return `${origin}:${sequence}`;
}
