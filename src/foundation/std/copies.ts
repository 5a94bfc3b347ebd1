// A process can hold two copies of Holdfast: pnpm installs one for each set of peer dependencies, and the
// packages of a workspace may ask for different versions. A bundler leaves this file out of a web page.

import { HoldfastError } from './errors.ts';

type Class = abstract new (...args: never[]) => object;

/** @internal Makes `instanceof` accept instances of the same class from another copy. */
export function recognizeAcrossCopies(type: Class, name: string): void {
  const brand = Symbol.for(`holdfast.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: Class, value: unknown): boolean {
      if (this === type) return typeof value === 'object' && value !== null && brand in value;
      return Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

recognizeAcrossCopies(HoldfastError, 'HoldfastError');
