import { assert } from '../../../foundation/std/index.ts';

/**
 * Limits the total number of HTTP requests and gRPC calls in flight. Platform endpoints (health, fault
 * injection) are exempt, because they matter most when the service is overloaded.
 */
export class AdmissionController {
  readonly #placesMax: number;
  #taken = 0;

  constructor(placesMax: number) {
    this.#placesMax = placesMax;
  }

  /**
   * Returns false if the service is at its concurrency limit. If it returns true, call `leave` exactly once.
   */
  tryEnter(): boolean {
    if (this.#taken >= this.#placesMax) return false;
    this.#taken += 1;
    return true;
  }

  leave(): void {
    this.#taken -= 1;
    assert(this.#taken >= 0, 'a place is given back once');
  }
}
