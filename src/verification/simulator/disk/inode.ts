import type { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { FileContent } from './content.ts';

type Edit =
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly length: number }
  /** Persists only the file's new length, without the data that extended it. */
  | { readonly kind: 'extend'; readonly length: number };

interface Change {
  readonly order: number;
  readonly edit: Edit;
  /**
   * Whether the change is already durable. It is then kept only to preserve its order relative to earlier
   * changes that are still pending.
   */
  settled: boolean;
}

/** The holder of a lock. `dying` means that it has ended but still has an operation in flight. */
export interface LockHolder {
  readonly state: 'alive' | 'dying' | 'gone';
}

/**
 * A file: the page cache that readers see, the contents on the medium, and the ordered changes between them.
 * Invariant: applying all pending changes to the medium gives what readers see, until a failed sync or
 * write-through write drops some of them, as Linux does (Rebello et al., "Can Applications Recover from fsync
 * Failures?", 2020).
 */
export class FileInode {
  readonly kind = 'file';
  cached: FileContent;
  #durable: FileContent;
  #pending: Change[] = [];
  #lastOrder = 0;
  #holder: LockHolder | undefined;
  /** The open handles on the file, with their owners. */
  readonly handles = new Map<object, LockHolder>();

  constructor(content = new FileContent()) {
    this.cached = content.copy();
    this.#durable = content;
  }

  /** The sequence number of the latest change. A sync that begins now covers the changes up to it. */
  get mark(): number {
    return this.#lastOrder;
  }

  /** Returns the change's sequence number, for `settle` and `tear`. */
  write(position: number, bytes: Uint8Array): number {
    this.cached.write(position, bytes);
    return this.#add({ kind: 'write', position, bytes: bytes.slice() });
  }

  truncate(length: number): void {
    this.cached.truncate(length);
    this.#add({ kind: 'truncate', length });
  }

  /** Makes one change durable, regardless of whether earlier changes are. */
  settle(order: number): void {
    const change = this.#pending.find((each) => each.order === order);
    if (change !== undefined) change.settled = true;
    this.#applySettled();
  }

  /**
   * Tears a failed write-through write, although readers still see all of it. Such a write flushes only its
   * own range, so other pending changes stay pending.
   */
  tear(order: number, prng: Prng): void {
    const index = this.#pending.findIndex((each) => each.order === order);
    const change = this.#pending[index];
    if (change === undefined) return;
    const edits = tornEdits(change.edit, this.#durable.length, prng);
    this.#pending.splice(index, 1, ...edits.map((edit) => ({ order, edit, settled: true })));
    this.#applySettled();
  }

  sync(mark: number): void {
    for (const { order, edit } of this.#pending) if (order <= mark) apply(this.#durable, edit);
    this.#pending = this.#pending.filter((change) => change.order > mark);
  }

  /**
   * Tears the writes that should have become durable. The lost parts stay visible to readers but are never
   * persisted.
   */
  failSync(mark: number, prng: Prng): void {
    for (const change of this.#pending) {
      if (change.settled) apply(this.#durable, change.edit);
      else if (change.order <= mark) applyTorn(this.#durable, change.edit, prng);
    }
    this.#pending = this.#pending.filter((change) => change.order > mark);
  }

  powerCut(prng: Prng): void {
    // Half the time an intact prefix of the pending changes survives, as on a journalling file system.
    // Otherwise each change is torn independently.
    const whole = prng.chance(0.5) ? prng.below(this.#pending.length + 1) : -1;
    this.#pending.forEach(({ edit, settled }, index) => {
      if (settled || index < whole) apply(this.#durable, edit);
      else if (index === whole || whole < 0) applyTorn(this.#durable, edit, prng);
    });
    this.#pending = [];
    this.cached = this.#durable.copy();
  }

  /** Flips bits inside the sector at `position`, for readers and on the medium. */
  corrupt(position: number, mask: number): void {
    this.cached.flip(position, mask);
    this.#durable.flip(position, mask);
  }

  /** Returns a copy of the file that has only its durable contents. */
  durableCopy(): FileInode {
    const content = this.#durable.copy();
    for (const { edit, settled } of this.#pending) if (settled) apply(content, edit);
    return new FileInode(content);
  }

  /** Takes the lock if it is free; otherwise returns the state of its holder. */
  lock(holder: LockHolder): LockHolder['state'] {
    const state = this.#holder?.state ?? 'gone';
    if (state === 'gone') this.#holder = holder;
    return state;
  }

  unlock(): void {
    this.#holder = undefined;
  }

  /** Whether any process has the file open. */
  get isOpen(): boolean {
    return [...this.handles.values()].some((holder) => holder.state !== 'gone');
  }

  #applySettled(): void {
    while (this.#pending[0]?.settled === true) apply(this.#durable, (this.#pending.shift() as Change).edit);
  }

  #add(edit: Edit): number {
    this.#pending.push({ order: ++this.#lastOrder, edit, settled: false });
    return this.#lastOrder;
  }
}

/** A directory: its entries as programs see them, and the entries that are durable. */
export class DirectoryInode {
  readonly kind = 'directory';
  entries = new Map<string, Inode>();
  durable = new Map<string, Inode>();

  powerCut(prng: Prng): void {
    this.entries = new Map(this.durable);
    for (const node of this.entries.values()) node.powerCut(prng);
  }

  durableCopy(): DirectoryInode {
    const copy = new DirectoryInode();
    for (const [name, node] of this.durable) copy.durable.set(name, node.durableCopy());
    copy.entries = new Map(copy.durable);
    return copy;
  }
}

export type Inode = FileInode | DirectoryInode;

function apply(content: FileContent, edit: Edit): void {
  if (edit.kind === 'write') content.write(edit.position, edit.bytes);
  else if (edit.kind === 'truncate' || content.length < edit.length) content.truncate(edit.length);
}

function applyTorn(content: FileContent, edit: Edit, prng: Prng): void {
  for (const torn of tornEdits(edit, content.length, prng)) apply(content, torn);
}

/** Returns what survives of a change: all, nothing, or some sectors, one of which may itself be torn. */
function tornEdits(edit: Edit, contentLength: number, prng: Prng): Edit[] {
  const fate = prng.below(3);
  if (fate === 0) return [];
  if (fate === 1 || edit.kind !== 'write') return [edit];

  const torn: Edit[] = [];
  let length = contentLength;
  const end = edit.position + edit.bytes.byteLength;

  for (let from = edit.position; from < end;) {
    const sectorEnd = from - (from % limits.sectorBytes) + limits.sectorBytes;
    const to = Math.min(end, sectorEnd);
    const tornAt = prng.chance(0.1) ? from + prng.below(to - from) : to;
    if (prng.chance(0.5)) {
      const bytes = edit.bytes.subarray(from - edit.position, tornAt - edit.position);
      torn.push({ kind: 'write', position: from, bytes });
      length = Math.max(length, tornAt);
    }
    from = to;
  }

  // The file length is separate metadata, so it may be persisted without the bytes, which then read as zeros.
  if (length < end && prng.chance(0.2)) torn.push({ kind: 'extend', length: end });
  return torn;
}
