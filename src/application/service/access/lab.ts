import type { onRequestHookHandler } from 'fastify';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { isLoopback, type ServiceEnvironment } from '../settings/environment.ts';
import { refuseCrossSite } from './cross-site.ts';

type LabEnvironment = Pick<ServiceEnvironment, 'variables' | 'host'>;

/**
 * Whether `AUTH=lab` is set, which trusts the identity that older clients claim. It is for loopback only.
 */
export function isLabMode(env: LabEnvironment): boolean {
  const auth = env.variables.AUTH;
  if (auth === undefined || auth === '') return false;
  if (auth !== 'lab') {
    throw new HoldfastError('invalid_argument', `AUTH must be lab, or not be set; not "${auth}".`);
  }
  requireLoopback('AUTH=lab', env);
  return true;
}

/**
 * Whether `HOLDFAST_LAB` is set, as by `up --lab`. A service then admits the clients that were written for
 * its original specification, which send no key. It is for loopback only.
 */
export function admitsLabClients(env: LabEnvironment): boolean {
  const lab = env.variables.HOLDFAST_LAB;
  if (lab === undefined || lab === '') return false;
  if (lab !== 'on' && lab !== 'container') {
    const text = `HOLDFAST_LAB must be on or container, or not be set; not "${lab}".`;
    throw new HoldfastError('invalid_argument', text);
  }
  requireLoopback('HOLDFAST_LAB=on', env);
  return true;
}

function requireLoopback(setting: string, { variables, host }: LabEnvironment): void {
  // A container has to listen on its network, so whoever starts it publishes its ports on loopback instead.
  if (isLoopback(host) || variables.HOLDFAST_LAB === 'container') return;
  const text = `${setting} is for this machine alone, and HOST=${host} lets others in: listen on 127.0.0.1.`;
  throw new HoldfastError('failed_precondition', text);
}

/**
 * Returns `guard`, unless lab clients are admitted. Then only the pages of other web sites are refused.
 */
export function guardUnlessLab(env: LabEnvironment, guard: onRequestHookHandler): onRequestHookHandler {
  return admitsLabClients(env) ? refuseCrossSite : guard;
}
