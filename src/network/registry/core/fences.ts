import { limits } from '../limits.ts';

/**
 * The incarnations that are permanently removed, so that a late renewal cannot bring them back. The set is
 * bounded: the oldest entry is evicted first, long after its last request could still be in flight.
 */
export class FencedIncarnations {
  readonly #fenced = new Set<string>();

  add(service: string, id: string, incarnation: string): void {
    const fence = key(service, id, incarnation);
    this.#fenced.delete(fence);
    this.#fenced.add(fence);
    if (this.#fenced.size <= limits.fencesMax) return;
    const [oldest] = this.#fenced;
    this.#fenced.delete(oldest as string);
  }

  has(service: string, id: string, incarnation: string): boolean {
    return this.#fenced.has(key(service, id, incarnation));
  }
}

const key = (service: string, id: string, incarnation: string): string => `${service}/${id}/${incarnation}`;
