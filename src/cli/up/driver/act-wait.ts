import type { ActRequest } from '../../../operations/control/index.ts';
import { limits } from '../../limits.ts';

/** Timeout for one start: the old process exits, the new one is ready, and the registry lists it. */
const startWaitMs =
  limits.drainMaxMs + limits.killWaitMaxMs + limits.readyWaitMaxMs + limits.listedWaitMaxMs;
/** Restarts are sequential. All other actions run concurrently. */
export const actWaitMs = ({ action }: ActRequest): number =>
  action === 'restart' ? limits.restartAllMaxMs : startWaitMs + limits.controlTimeoutMs;
