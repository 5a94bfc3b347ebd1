import { must } from '../../../foundation/std/index.ts';
import type { Instance } from '../../calls/index.ts';
import { mayReplace } from '../incarnation/index.ts';
import type { Registered } from '../instance.ts';
import type { Change } from '../watch-frame.ts';

/**
 * The instances of one service: those that the registry lists, plus those that it listed earlier and has not
 * confirmed since the last reconnect. The latter stay until `settle`, because a registry that was unreachable
 * or has restarted may lack live instances.
 *
 * Invariant: each id is shown once, with the later of its listed and its unconfirmed incarnation.
 */
export class KnownInstances {
  #listed = new Map<string, Instance>();
  #kept = new Map<string, Instance>();
  /** Sorted by id. The array is replaced, never changed, because callers keep it. */
  #shown: readonly Instance[] = [];

  /** The number of instances that are visible only because an earlier watch stream listed them. */
  get kept(): number {
    return this.#kept.size;
  }

  /** Returns the visible instances, sorted by id. The array stays the same until something changes. */
  shown(): readonly Instance[] {
    return this.#shown;
  }

  /** Applies a snapshot. Known instances that it lacks are kept until `settle`. */
  replace(instances: readonly Registered[]): void {
    for (const [id, instance] of this.#listed) if (!this.#kept.has(id)) this.#kept.set(id, instance);
    this.#listed = new Map(instances.map(({ instance }) => [instance.id, instance]));
    for (const instance of this.#listed.values()) this.#confirm(instance);
    this.#showAll();
  }

  /**
   * With `keepExpired` an instance whose lease has expired stays visible, because the registry itself may
   * have been partitioned from the instances.
   */
  apply(change: Change, keepExpired: boolean): void {
    if (change.kind === 'put') {
      this.#listed.set(change.instance.id, change.instance);
      this.#confirm(change.instance);
      this.#show(change.instance.id);
      return;
    }
    const { id, incarnation, why } = change;
    const listed = this.#listed.get(id);
    if (why === 'withdrawn' && this.#kept.get(id)?.incarnation === incarnation) this.#kept.delete(id);
    if (listed?.incarnation === incarnation) {
      this.#listed.delete(id);
      if (why === 'expired' && keepExpired && !this.#kept.has(id)) this.#kept.set(id, listed);
    }
    this.#show(id);
  }

  /** Drops the instances that the registry has not confirmed. */
  settle(): void {
    if (this.#kept.size === 0) return;
    this.#kept.clear();
    this.#showAll();
  }

  #confirm(listed: Instance): void {
    const kept = this.#kept.get(listed.id);
    if (kept !== undefined && mayReplace(listed.incarnation, kept.incarnation))
      this.#kept.delete(listed.id);
  }

  #showAll(): void {
    const all = new Map([...this.#listed, ...this.#kept]);
    this.#shown = [...all.values()].sort((left, right) => (left.id < right.id ? -1 : 1));
  }

  /**
   * Updates one id in place, because sorting the whole list on each change would dominate a watcher's work.
   */
  #show(id: string): void {
    const instance = this.#kept.get(id) ?? this.#listed.get(id);
    const at = this.#indexOf(id);
    const present = this.#shown[at]?.id === id;
    if (!present && instance === undefined) return;
    this.#shown = this.#shown.toSpliced(at, present ? 1 : 0, ...(instance === undefined ? [] : [instance]));
  }

  /** The index of the first instance whose id is not less than `id`. */
  #indexOf(id: string): number {
    let low = 0;
    let high = this.#shown.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (must(this.#shown[middle], 'instance').id < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
