import type { Clock } from '../../../foundation/host/index.ts';
import { InFlightMap } from '../../../foundation/std/index.ts';
import { type Identity, RevokedUsers } from '../../../network/identity/index.ts';
import { limits } from '../limits.ts';
import type { RevocationStore } from './store.ts';

/** A response, a stream or a WebSocket that a token has opened. */
export interface OpenResponse {
  hasBegun(): boolean;
  /** Ends it so that the client does not take it as complete. */
  cut(): void;
}

/** The revoked users, as one worker knows them. A revocation ends what its tokens have opened. */
export class Revocations {
  readonly users: RevokedUsers = new RevokedUsers();
  /** False while the stored revocations have not been read, so that no token can be accepted. */
  areKnown: boolean;
  readonly #clock: Clock;
  readonly #store: RevocationStore | undefined;
  readonly #workers: BroadcastChannel;
  readonly #open = new InFlightMap<OpenResponse, Identity>();
  #read: Promise<void> | undefined;

  /** `channel` is the name under which the gateway's workers tell each other. */
  constructor(clock: Clock, channel: string, store: RevocationStore | undefined) {
    this.#clock = clock;
    this.#store = store;
    this.areKnown = store === undefined;
    this.#workers = new BroadcastChannel(channel);
    this.#workers.onmessage = ({ data: { user, untilMs } }) => this.#apply(user, untilMs);
    this.#workers.unref();
  }

  /** Begins to read the store, unless it has begun. Resolves when the revocations are known. */
  follow(): Promise<void> {
    this.#read ??= Promise.resolve(this.#store?.follow(this.#apply)).then(() => {
      this.areKnown = true;
    });
    return this.#read;
  }

  /** Revokes the user's tokens up to `untilMs` at every worker. Rejects if that could not be stored. */
  async revoke(user: string, untilMs: number): Promise<void> {
    this.#apply(user, untilMs);
    this.#workers.postMessage({ user, untilMs });

    const hasTokens = this.#read !== undefined;
    if (hasTokens) await this.#store?.add(user, untilMs);
  }

  /** Cuts the response if its token is revoked before `forget` is called. */
  watch(response: OpenResponse, identity: Identity): void {
    this.#open.set(response, identity);
    if (this.users.includes(identity)) this.#cutOnceBegun(response);
  }

  forget(response: OpenResponse): void {
    this.#open.delete(response);
  }

  close(): void {
    this.#workers.close();
  }

  readonly #apply = (user: string, untilMs: number): void => {
    this.users.add(user, untilMs);
    for (const [response, identity] of this.#open) {
      if (identity.user !== user || !this.users.includes(identity)) continue;
      if (response.hasBegun()) this.#cut(response);
      else this.#cutOnceBegun(response);
    }
  };

  /** A request may revoke its own token, as signing out does. So a response that is due has time to end. */
  #cutOnceBegun(response: OpenResponse): void {
    const hadBegun = response.hasBegun();
    this.#clock.setTimer(limits.revokedResponseMs, () => {
      if (!this.#open.has(response)) return;
      if (hadBegun) this.#cut(response);
      else this.#cutOnceBegun(response);
    });
  }

  #cut(response: OpenResponse): void {
    this.forget(response);
    response.cut();
  }
}
