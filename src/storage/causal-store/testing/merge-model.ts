// The real journalled state, without members, links or time. A replica collects whenever it likes, which is
// worse than anything that removals across partitions can cause.

import type { Prng } from '../../../foundation/std/index.ts';
import { pickRandomElement } from '../../../foundation/std/testing/index.ts';
import { compareVersions, type Write } from '../core/data/record.ts';
import type { State } from '../core/data/state.ts';
import { dominatesVector, versionVectorToRecordIds } from '../core/data/vector.ts';
import { Ledger } from '../core/durable/ledger.ts';
import { JournalReplay } from '../core/replay.ts';
import { SnapshotScan } from '../core/snapshots/scan.ts';
import { SnapshotStaging } from '../core/snapshots/staging.ts';
import { openingRecord } from './records.ts';

export class ModelReplica {
  journal: Uint8Array[] = [];
  readonly #newId: () => string;
  #ledger!: Ledger;
  #staging!: SnapshotStaging;
  #undurable = 0;

  constructor(newId: () => string) {
    this.#newId = newId;
    this.restart();
  }

  static several(count: number): ModelReplica[] {
    let ids = 0;
    const newId = (): string => (++ids).toString(16).padStart(16, '0');
    return Array.from({ length: count }, () => new ModelReplica(newId));
  }

  /** Returns whether the replicas came to rest with one vector. */
  static exchangeAll(replicas: readonly ModelReplica[]): boolean {
    for (let round = 0; round < 10; round++) {
      for (const one of replicas) for (const other of replicas) one.pullFrom(other);
      if (new Set(replicas.map(({ vectorText }) => vectorText)).size === 1) return true;
    }
    return false;
  }

  get state(): State {
    return this.#ledger.state;
  }

  get vectorText(): string {
    return [...this.state.applied].sort().join(' ');
  }

  get valuesText(): string {
    const live = [...this.state.table.writes()].filter(({ value }) => value !== undefined);
    return String(live.map(({ key, value }) => `${key}=${value}`).sort());
  }

  valueOf(key: string): string | undefined {
    return this.state.table.get(key)?.value;
  }

  /** Replays the journal, and continues as a new incarnation. */
  restart(): void {
    const append = (bytes: Uint8Array): void => {
      this.journal.push(bytes);
      this.#undurable++;
    };
    const recovered = new JournalReplay(0);
    for (const bytes of this.journal) recovered.entry(bytes);
    this.#ledger = new Ledger({ group: 0, append, recovered });
    this.#staging = new SnapshotStaging(this.#ledger);

    const origin = this.#newId();
    this.#ledger.begin({ node: origin, start: 1, origin, address: 'a:1' }, undefined);
    this.#ledger.write({ ...openingRecord('a1', { node: origin }), origin });
    this.#sync();
  }

  write(key: string, value: string | undefined, wallMs: number): Write {
    const { own, ownSequence } = this.#ledger;
    const write: Write = {
      ...{ kind: 'write', group: 0, origin: own.origin, sequence: ownSequence + 1, first: undefined },
      stamp: this.#ledger.clock.next(wallMs),
      dependencies: versionVectorToRecordIds(this.state.applied),
      key,
      value,
    };
    this.#ledger.write(write);
    this.#sync();
    return write;
  }

  collect(): void {
    const { claims, table, applied } = this.state;
    claims.restore(applied);
    table.collect(applied);
    this.#ledger.delivery.log.trim(applied);
  }

  /** Takes at most `recordsMax` records, or a snapshot, as a pull would. */
  pullFrom(sender: ModelReplica, recordsMax = Number.POSITIVE_INFINITY): void {
    const { applied, claims } = sender.state;
    if (dominatesVector(this.state.applied, applied)) return;

    const lacksStable = !dominatesVector(this.state.applied, claims.stable);
    if (!lacksStable && this.#takeMissing(sender, recordsMax)) return;

    this.#stage(new SnapshotScan(sender.state));
    this.#staging.commitWhole({ mark: this.#newId(), keepsInitialMembers: true });
    this.#sync();
  }

  /** Returns false if the whole state is needed. */
  #takeMissing(sender: ModelReplica, recordsMax: number): boolean {
    const { log, accepted } = sender.#ledger.delivery;
    const start = log.positionFor(accepted, this.state.applied);
    if (start === undefined) {
      this.#stage(new SnapshotScan(sender.state, { beyond: new Map(this.state.applied) }));
      const isEnough = this.#staging.isPartialEnough;
      if (isEnough) this.#staging.commitPartial();
      else this.#staging.discard();
      this.#sync();
      return isEnough;
    }

    for (let position = start; position < Math.min(log.end, start + recordsMax); position++) {
      const result = this.#ledger.receive(log.at(position));
      this.#sync();
      if (result === 'late') return false;
    }
    return true;
  }

  #stage(scan: SnapshotScan): void {
    this.#staging.begin();
    for (let chunk = scan.next(); chunk !== undefined; chunk = scan.next()) {
      this.#staging.add(chunk, Number.MAX_SAFE_INTEGER);
    }
  }

  #sync(): void {
    for (; this.#undurable > 0; this.#undurable--) {
      const entry = this.#ledger.applyNextDurable();
      if (entry.kind === 'install') this.#staging.install(entry.note);
    }
  }
}

/** Returns what went wrong, if anything. */
export function playRandomMergeStory(prng: Prng): string | undefined {
  const replicas = ModelReplica.several(3 + prng.below(3));
  const keys = ['a', 'b', 'c'].slice(0, 1 + prng.below(3));
  const writes: Write[] = [];

  for (let step = 0, steps = 10 + prng.below(70); step < steps; step++) {
    const replica = pickRandomElement(prng, replicas);
    const die = prng.below(20);
    if (die < 6) {
      const value = die < 3 ? `v${step}` : undefined;
      writes.push(replica.write(pickRandomElement(prng, keys), value, step - prng.below(20)));
    } else if (die < 8) {
      replica.collect();
    } else if (die < 9) {
      const before = replica.valuesText;
      replica.restart();
      if (replica.valuesText !== before) return `a replay gives ${replica.valuesText}, not ${before}`;
      if (prng.chance(0.3)) goBack(replica, prng);
    } else {
      replica.pullFrom(pickRandomElement(prng, replicas), prng.chance(0.3) ? 1 + prng.below(3) : undefined);
    }

    const problem = problemAt(replica, replicas, writes);
    if (problem !== undefined) return `${problem} at step ${step}`;
  }

  if (!ModelReplica.exchangeAll(replicas)) return 'the vectors never become equal';
  return replicas.map((replica) => problemAt(replica, replicas, writes)).find(Boolean);
}

function goBack(replica: ModelReplica, prng: Prng): void {
  replica.journal = replica.journal.slice(0, prng.below(replica.journal.length));
  replica.restart();
}

function problemAt(
  replica: ModelReplica,
  replicas: readonly ModelReplica[],
  writes: readonly Write[],
): string | undefined {
  const { state, vectorText, valuesText } = replica;
  const twin = replicas.find((other) => other.vectorText === vectorText && other.valuesText !== valuesText);
  if (twin !== undefined) return `equal vectors have ${valuesText} and ${twin.valuesText}`;

  for (const write of writes.filter((each) => state.covers(each))) {
    const held = state.table.get(write.key);
    const isHeld = held !== undefined && compareVersions(held, write) === 0;
    const hasSeenHeld = write.dependencies.some(
      ({ origin, sequence }) => origin === held?.origin && sequence >= held.sequence,
    );
    if (hasSeenHeld && held?.value !== undefined) return `${held.value} beats a write that depends on it`;

    const isReplaced = (by: Write): boolean =>
      by.key === write.key && compareVersions(by, write) > 0 && state.covers(by);
    if (write.value !== undefined && !isHeld && !writes.some(isReplaced)) return `${write.value} is lost`;
  }
  return undefined;
}
