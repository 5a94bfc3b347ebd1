import type { Dispatcher } from 'undici';
import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import { ignore } from '../../../foundation/std/index.ts';
import type { Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import { replacedAttemptsPath } from '../replaced-attempts.ts';
import type { ConnectionPools } from './pools.ts';

const ignoreResponse: Dispatcher.DispatchHandler = {
  onRequestStart: ignore,
  onResponseStart: ignore,
  onResponseData: ignore,
  onResponseEnd: ignore,
  onResponseError: ignore,
};

/**
 * Tells an instance, best effort, not to commit an attempt because another attempt of the same call has
 * succeeded. Closing the attempt's connection cannot signal that: a caller that merely stops waiting closes
 * it too, and then the handler must finish.
 */
export function notifyAttemptReplaced(
  pools: ConnectionPools,
  target: Target,
  clusterKey: string | undefined,
): void {
  const { instance, spanId } = target;
  // The notice goes only to Holdfast services, because other programs lack this route and must not receive
  // the cluster key.
  const isHoldfast = (instance.metadata?.named ?? instance.metadata?.link) !== undefined;
  if (!isHoldfast) return;

  const notice = {
    method: 'PUT',
    path: `${replacedAttemptsPath}/${spanId}`,
    headers: { ...keyHeaders(clusterKey) },
    headersTimeout: limits.replacedNoticeTimeoutMs,
  };
  pools.dispatch(instance, notice, ignoreResponse);
}
