import { pbkdf2Sync, scryptSync } from 'node:crypto';
import { serialize } from 'node:v8';
import { limits } from '../limits.ts';
import type { AnyFunction } from '../patch.ts';
import type { VirtualProcess } from '../process.ts';
import { getOrCompute } from './compile.ts';

const derivedKeys = new Map<string, Buffer>();

function derive(compute: AnyFunction, args: readonly unknown[]): Buffer {
  if (derivedKeys.size >= limits.passwordHashesMax) derivedKeys.clear();

  const cacheKey = serialize([compute.name, ...args]).toString('latin1');
  return Buffer.from(getOrCompute(derivedKeys, cacheKey, () => compute(...args)));
}

/**
 * Returns a program's PBKDF2 and scrypt, which cache their results for the sign-ins of later trials. Their
 * cost cannot be lowered, because a hash that the migration has stored would no longer match.
 */
export function keyDerivationFunctionsOf(process: VirtualProcess): Record<string, AnyFunction> {
  const withCallback =
    (compute: AnyFunction): AnyFunction =>
    (...args) => {
      const callback = args.pop();
      void process.deliver(Promise.resolve(derive(compute, args))).then((key) => callback(null, key));
    };

  return {
    pbkdf2: withCallback(pbkdf2Sync),
    pbkdf2Sync: (...args) => derive(pbkdf2Sync, args),
    scrypt: withCallback(scryptSync),
    scryptSync: (...args) => derive(scryptSync, args),
  };
}
