import { HoldfastError } from '../../../foundation/std/index.ts';
import { isLoopback, type ServiceEnvironment } from './environment.ts';

/**
 * Whether `AUTH=lab` is set, which trusts the identity that older clients claim. It is for loopback only.
 * @internal
 */
export function isLabMode({ variables, host }: Pick<ServiceEnvironment, 'variables' | 'host'>): boolean {
  const auth = variables.AUTH;
  if (auth === undefined || auth === '') return false;
  if (auth !== 'lab') {
    throw new HoldfastError('invalid_argument', `AUTH must be lab, or not be set; not "${auth}".`);
  }
  if (isLoopback(host)) return true;
  const text = `AUTH=lab is for this machine alone, and HOST=${host} lets others in: listen on 127.0.0.1.`;
  throw new HoldfastError('failed_precondition', text);
}
