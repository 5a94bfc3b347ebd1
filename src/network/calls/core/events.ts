import type { HoldfastError } from '../../../foundation/std/index.ts';
import type { DiscoveryView } from '../discovery.ts';
import type { UpstreamPolicy } from '../policy.ts';
import type { CallAttempt } from './attempt.ts';
import type { Call } from './call.ts';

/**
 * An input of the upstream core. `nowMs` is monotonic; `Token` is the driver's own and opaque to the core.
 * @internal
 */
export type UpstreamEvent<Token> =
  | { readonly type: 'view'; readonly view: DiscoveryView; readonly nowMs: number }
  | { readonly type: 'call'; readonly call: Call<Token>; readonly nowMs: number }
  /** An attempt has ended. The event is ignored if the attempt was already aborted. */
  | {
      readonly type: 'outcome';
      readonly attempt: CallAttempt<Token>;
      readonly outcome: Outcome;
      readonly nowMs: number;
    }
  /** The headers of a successful response have arrived, and its body is streamed to the caller. */
  | {
      readonly type: 'committed';
      readonly attempt: CallAttempt<Token>;
      /** The response turns the call into a stream, although the call's options did not declare one. */
      readonly isStream?: boolean | undefined;
      readonly nowMs: number;
    }
  /** A request chunk was sent. `isKept` means that the caller has yet to supply the next one. */
  | {
      readonly type: 'kept-waiting';
      readonly attempt: CallAttempt<Token>;
      readonly isKept: boolean;
      readonly nowMs: number;
    }
  /** The call's `wakeAtMs` has been reached. */
  | { readonly type: 'woken'; readonly call: Call<Token>; readonly nowMs: number }
  /** Replaces the policy, for new calls and those in flight. */
  | { readonly type: 'policy'; readonly policy: UpstreamPolicy | undefined; readonly nowMs: number }
  /** Rejects new calls and fails those in flight. */
  | { readonly type: 'closed'; readonly nowMs: number }
  | { readonly type: 'cancel'; readonly call: Call<Token>; readonly nowMs: number; readonly why: string };

/** @internal What a response indicates about the health of the instance. */
export type Verdict =
  /** The instance is healthy, even if it rejected the request. */
  | 'ok'
  /** The instance failed: HTTP 5xx or the equivalent. */
  | 'failed'
  /** The instance is overloaded (503). That does not make a non-idempotent call safe to retry. */
  | 'overloaded'
  /** The instance is rate-limiting this caller (429). */
  | 'limited';

/** @internal How an attempt ended. The response itself stays with the driver. */
export type Outcome =
  | {
      readonly type: 'answered';
      readonly verdict: Verdict;
      /** The HTTP or gRPC status, for observers. */
      readonly status?: number | undefined;
      /** The instance's Retry-After. */
      readonly retryAfterMs?: number | undefined;
    }
  | {
      readonly type: 'failed';
      readonly error: HoldfastError;
      /** The instance refused a write, perhaps only because another attempt had already made it. */
      readonly isInconclusiveRefusal?: boolean | undefined;
    };

/** @internal */
export type UpstreamEffect<Token> =
  | { readonly type: 'send'; readonly attempt: CallAttempt<Token> }
  /** Aborts the attempt and ignores its outcome. `why` is reported to the observer. */
  | {
      readonly type: 'abort';
      readonly attempt: CallAttempt<Token>;
      readonly why: 'timed-out' | 'abandoned';
    }
  /** Nothing to do before `call.wakeAtMs`. */
  | { readonly type: 'wait'; readonly call: Call<Token> }
  /** Delivers the response of `call.answered` to the caller. */
  | { readonly type: 'deliver'; readonly call: Call<Token> }
  | { readonly type: 'fail'; readonly call: Call<Token>; readonly error: HoldfastError }
  | { readonly type: 'report'; readonly report: UpstreamReport };

/** @internal A change in an instance's state, as this process sees it. */
export type UpstreamReport =
  /** The instance gets no calls for this long, and then one probe. */
  | {
      readonly type: 'ejected';
      readonly instance: string;
      /** The instance's `host:port`, such as `127.0.0.1:8080`. */
      readonly address: string;
      readonly why: string;
      readonly forMs: number;
    }
  | { readonly type: 'probing'; readonly instance: string }
  | { readonly type: 'restored'; readonly instance: string; readonly why: string };
