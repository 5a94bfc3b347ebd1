import { createRequire } from 'node:module';
import path from 'node:path';

const folder = path.resolve(import.meta.dirname, '../peers');
const load = createRequire(path.join(folder, 'package.json'));

/** Loads a third-party library from `bench/peers`. It is only measured, so it needs no types. */
// biome-ignore lint/suspicious/noExplicitAny: peers are called as their manuals say, without their types
export const loadComparisonLibrary = (name: string): any => load(name);
