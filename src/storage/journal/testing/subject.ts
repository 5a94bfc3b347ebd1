import type { Disk, Host } from '../../../foundation/host/index.ts';
import { Prng } from '../../../foundation/std/index.ts';
import type { SimulatedHost, Simulation } from '../../../verification/simulator/index.ts';
import { type Damage, type Journal, type JournalEvent, type OpenFailure, openJournal } from '../index.ts';
import { JournalAppendHistory } from './history.ts';

export interface JournalUnderTestOptions {
  readonly simulation: Simulation;
  readonly segmentBytes: number;
  readonly olderSnapshots: 0 | 1;
  /** Whether the disk may corrupt stored bytes. */
  readonly rots: boolean;
  /** The workload, run each time the journal has opened. */
  readonly work: (journal: Journal, host: Host) => void;
  /** The disk as the journal sees it. */
  readonly disk?: ((disk: Disk) => Disk) | undefined;
}

/** A program with a journal on a simulated host that may crash. Its history survives the crashes. */
export class JournalUnderTest {
  readonly host: SimulatedHost;
  readonly history: JournalAppendHistory;
  readonly #options: JournalUnderTestOptions;
  readonly #prng: Prng;
  /** The first problem found. */
  problem: string | undefined;
  /** Undefined while the journal is being opened, or while the host is down. */
  journal: Journal | undefined;
  /** Set when the journal can no longer be opened, because indispensable data is corrupt. */
  lost: OpenFailure | undefined;
  /** The damage reported since the journal was last open. */
  #damage: Damage[] = [];
  openings = 0;
  snapshots = 0;
  #incarnations = 0;
  #labels = 0;

  constructor(options: JournalUnderTestOptions) {
    this.#options = options;
    this.#prng = new Prng(options.simulation.seed);
    this.history = new JournalAppendHistory({ rots: options.rots });
    this.host = options.simulation.host('journal');
    this.host.boot((host) => this.#start(host));
  }

  /** Appends one record of random size. Returns false if it is refused. */
  append(bytesMax: number): boolean {
    const { journal, history } = this;
    if (journal === undefined) return false;
    const life = this.#incarnations;
    const label = `${life}.${++this.#labels}`;
    const bytes = new TextEncoder().encode(label.padEnd(1 + this.#prng.below(bytesMax), ' '));
    const position = journal.position;
    const accepted = journal.append(bytes, () => {
      if (life !== this.#incarnations) this.#fault('A record of an earlier life is reported durable.');
      this.#fault(history.reportedDurable(position));
    });
    if (accepted) this.#expect(history.append(label) === position, `${label} has the position ${position}`);
    return accepted;
  }

  snapshot(chunkLabelsMax: number): boolean {
    const { journal, history } = this;
    if (journal === undefined) return false;
    return journal.snapshot(
      (position) => {
        this.#expect(position === history.length, 'a snapshot covers all that was appended');
        const left = [...history.before(position)];
        return () => {
          if (left.length === 0) return undefined;
          return new TextEncoder().encode(left.splice(0, chunkLabelsMax).join('\n'));
        };
      },
      (outcome) => {
        if (outcome.ok) this.snapshots++;
      },
    );
  }

  get settled(): boolean {
    return this.journal !== undefined && this.history.durable === this.history.length;
  }

  #start(host: Host): void {
    const { simulation, segmentBytes, olderSnapshots, work, disk = (same: Disk) => same } = this.#options;
    this.#incarnations++;
    this.journal = undefined;
    const shown: string[] = [];
    const decoder = new TextDecoder();
    const options = {
      disk: disk(host.disk),
      clock: host.clock,
      folder: 'data/journal',
      onDamage: 'truncate' as const,
      segmentBytes,
      olderSnapshots,
      fatal: () => this.#die(),
      observe: (event: JournalEvent) => {
        if (event.type === 'damage') this.#damage.push(event.damage);
      },
    };
    const replay = {
      snapshot: (chunk: Uint8Array) => shown.push(...decoder.decode(chunk).split('\n')),
      record: (bytes: Uint8Array, position: number) => {
        this.#expect(position === shown.length, `record ${position} follows record ${shown.length - 1}`);
        shown.push(decoder.decode(bytes).trimEnd());
      },
    };
    openJournal(options, replay, (outcome) => {
      if (!outcome.ok) {
        simulation.note(this.host.name, 'not-open', outcome.failure.message);
        if (outcome.failure.kind === 'disk') this.#die();
        else if (outcome.failure.kind === 'damaged' && this.#options.rots) this.lost = outcome.failure;
        else this.#fault(outcome.failure.message);
        return;
      }
      const { journal, recovered } = outcome;
      this.openings++;
      simulation.note(this.host.name, 'open', `${recovered.position} ${recovered.damage.length}`);
      this.#expect(
        shown.length === recovered.position,
        `${shown.length} records are ${recovered.position}`,
      );
      this.#fault(this.history.recovered(shown, this.#damage));
      this.#damage = [];
      this.journal = journal;
      work(journal, host);
    });
  }

  /** Simulates a service after a fatal error: it exits and is restarted. */
  #die(): void {
    const { simulation } = this.#options;
    this.journal = undefined;
    simulation.after(0, () => {
      if (this.host.up) this.host.crash('process');
    });
    simulation.after(100, () => {
      if (!this.host.up) this.host.restart();
    });
  }

  #expect(condition: boolean, what: string): void {
    if (!condition) this.#fault(`It does not hold that ${what}.`);
  }

  #fault(problem: string | undefined): void {
    this.problem ??= problem;
  }
}
