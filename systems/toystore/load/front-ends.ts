import type { LoadContext } from 'holdfast/topology';
import { startOwnFrontEnd } from './own-front-end.ts';
import type { CacheMode } from './results.ts';
import type { LoadTestSettings } from './settings.ts';

/** A front end that the clients send requests to. */
export interface FrontEnd {
  readonly cache: CacheMode;
  readonly address: string;
  /** Only a front end that the load generator has started can be stopped. */
  stop?(): Promise<void>;
}

/**
 * Returns the front ends to measure. A comparison starts both of its own, because the running one also
 * exports telemetry. A front end given with `--host` or started manually is used as it is.
 */
export async function openLoadTestFrontEnds(
  context: LoadContext,
  settings: LoadTestSettings,
): Promise<readonly FrontEnd[]> {
  if (settings.frontEnd !== undefined) return [{ cache: 'as it is', address: settings.frontEnd }];
  const address = context.addressOf('toystore');
  if (!context.running) return [{ cache: 'as it is', address }];
  if (!settings.caches.includes('off')) return [{ cache: 'on', address }];
  return Promise.all(settings.caches.map((cache) => startOwnFrontEnd(context, cache)));
}
