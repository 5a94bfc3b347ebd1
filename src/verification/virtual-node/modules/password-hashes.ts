import type { AnyFunction } from '../patch.ts';

// Password hashes are slow on purpose, and would take most of the time of an exploration. So new ones are
// made at a low cost, as in a test suite. They are still real, salted hashes.

const bcryptEntry = /[\\/]node_modules[\\/]bcrypt(js)?[\\/]((dist[\\/])?bcrypt|umd[\\/]index)\.js$/;
const argon2Entry = /[\\/]node_modules[\\/]argon2[\\/]argon2\.c?js$/;

const bcryptRoundsMin = 4;
const cheapArgon2 = { memoryCost: 2_048, timeCost: 2, parallelism: 1 };

const fewRounds = (rounds: unknown = bcryptRoundsMin): unknown =>
  typeof rounds === 'number' ? bcryptRoundsMin : rounds;

/**
 * The cost is not lowered if the caller supplies a salt, because the result may then be a derived key, which
 * must not change.
 */
const cheapOptions = (options: unknown): unknown =>
  Object(options).salt ? options : { ...Object(options), ...cheapArgon2 };

/**
 * Patches the exports of bcrypt, bcryptjs or argon2 to hash at a low cost. Other modules are left unchanged.
 */
export function lowerPasswordHashCost(file: string, exports: unknown): void {
  const lower = (name: string, position: number, change: (cost: unknown) => unknown): void => {
    const real: AnyFunction = Object(exports)[name];
    const cheap: AnyFunction = (...args) => real(...args.toSpliced(position, 1, change(args[position])));
    Reflect.set(Object(exports), name, cheap);
  };

  if (bcryptEntry.test(file)) {
    for (const name of ['genSalt', 'genSaltSync']) lower(name, 0, fewRounds);
    for (const name of ['hash', 'hashSync']) lower(name, 1, (salt) => salt && fewRounds(salt));
  } else if (argon2Entry.test(file)) {
    for (const name of ['hash', 'needsRehash']) lower(name, 1, cheapOptions);
  }
}
