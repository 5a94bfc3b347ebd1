import type { Reply } from './link.ts';

/** A request from the peer that awaits its response. */
export class ServedLinkRequest implements Reply {
  #settle: ((response: Uint8Array | string) => void) | undefined;

  constructor(settle: (response: Uint8Array | string) => void) {
    this.#settle = settle;
  }

  answer(payload: Uint8Array): void {
    this.#finish(payload);
  }

  refuse(reason: string): void {
    this.#finish(reason);
  }

  #finish(response: Uint8Array | string): void {
    const settle = this.#settle;
    this.#settle = undefined;
    settle?.(response);
  }
}
