import type { SimulatedCall } from '../run/call.ts';
import type { AdvisoryLock, SimulationRunContext } from '../world/world.ts';

/** What a trial did with PostgreSQL's session-level advisory locks. */
export interface AdvisoryLockUse {
  /** The locks that were taken during its calls. */
  readonly taken: readonly Readonly<Pick<AdvisoryLock, 'key' | 'isUnlocked'>>[];
  /** Those that outlasted their calls, and that no statement has released. */
  readonly left: readonly { readonly key: string; readonly call: SimulatedCall }[];
}

/** Follows the advisory locks that are taken during the calls of one trial. */
export class AdvisoryLockTracker {
  readonly #world: SimulationRunContext;
  readonly #takers = new Map<AdvisoryLock, SimulatedCall>();
  readonly #outlasting = new Set<AdvisoryLock>();

  constructor(world: SimulationRunContext) {
    this.#world = world;
  }

  /** A pool that closes an idle connection releases its locks, but a busy pool never does. */
  get use(): AdvisoryLockUse {
    const takers = [...this.#takers];
    const isLeft = (lock: AdvisoryLock): boolean =>
      this.#outlasting.has(lock) && !lock.isUnlocked && lock.holder.isAlive;

    return {
      taken: takers.map(([{ key, isUnlocked }]) => ({ key, isUnlocked })),
      left: takers.filter(([lock]) => isLeft(lock)).map(([{ key }, call]) => ({ key, call })),
    };
  }

  get isAnyLocked(): boolean {
    return [...this.#takers.keys()].some(({ isUnlocked }) => !isUnlocked);
  }

  noteTaken(lock: AdvisoryLock, call: SimulatedCall): void {
    this.#takers.set(lock, call);
  }

  /** Call it when a call and its work have ended. */
  noteRest(): void {
    const held = [...this.#world.connections].flatMap(({ advisoryLocks }) => advisoryLocks);
    for (const lock of held) if (this.#takers.has(lock)) this.#outlasting.add(lock);
  }
}
