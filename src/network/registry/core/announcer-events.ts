import type { Instance } from '../../calls/index.ts';
import type { AnnouncerReport } from '../events.ts';

/**
 * @internal Input events of the state machine that keeps an instance registered. `attempt` numbers its
 * requests; `random` is in [0, 1).
 */
export type AnnouncerEvent =
  /** Registers this instance. It is sent at the start and whenever the instance changes. */
  | { readonly type: 'announce'; readonly nowMs: number; readonly instance: Instance }
  /** Deregisters the instance, with retries for a bounded time. */
  | { readonly type: 'withdraw'; readonly nowMs: number }
  | {
      readonly type: 'answered';
      readonly attempt: number;
      readonly nowMs: number;
      readonly random: number;
      readonly answer: RegistrationResponse;
    }
  /** The time requested by the last `wake` effect has been reached. */
  | { readonly type: 'woken'; readonly nowMs: number; readonly random: number };

/** @internal */
export type RegistrationResponse =
  | { readonly result: 'listed'; readonly leaseMs: number }
  | { readonly result: 'removed' }
  /** Another process has registered under this instance's id, or this process's registration was removed. */
  | { readonly result: 'fenced'; readonly why: string }
  | { readonly result: 'key-refused' }
  /** The registry rejects this registration, and a quick retry will not help. */
  | { readonly result: 'rejected'; readonly why: string }
  /** No response arrived, or a retryable error. */
  | { readonly result: 'failed'; readonly why: string };

/** @internal */
export type AnnouncerEffect =
  | {
      readonly type: 'put';
      readonly attempt: number;
      readonly instance: Instance;
      readonly sequence: number;
    }
  | { readonly type: 'delete'; readonly attempt: number; readonly instance: Instance }
  /** Cancels a request whose response is no longer needed. */
  | { readonly type: 'cancel'; readonly attempt: number }
  /** Schedules `woken` at this time, replacing any earlier timer. Undefined cancels it. */
  | { readonly type: 'wake'; readonly atMs: number | undefined }
  /** Deregistration has ended. This is the last effect. */
  | { readonly type: 'withdrawn'; readonly confirmed: boolean }
  | { readonly type: 'report'; readonly report: AnnouncerReport };
