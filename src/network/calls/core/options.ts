import type { UpstreamPolicy } from '../policy.ts';

export interface UpstreamCoreOptions {
  readonly service: string;
  readonly seed: number;
  readonly policy?: UpstreamPolicy | undefined;
  /** The caller's zone. */
  readonly zone?: string | undefined;
}
