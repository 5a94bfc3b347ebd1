import path from 'node:path';
import { defineConfig } from 'vitest/config';

/** `npm run soak`: the long tests on real processes, one at a time so that they measure only themselves. */
export default defineConfig({
  test: {
    root: path.resolve(import.meta.dirname, '..'),
    include: ['{src,systems,simulations,tools}/**/*.soak.ts'],
    exclude: ['**/node_modules/**'],
    // Soaks choose their size with `inject('isFull')`.
    provide: { isFull: process.env.HOLDFAST_SOAK === 'full' },
    pool: 'forks',
    // As in the tests, Node runs the files as they are.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    fileParallelism: false,
    testTimeout: 15 * 60_000,
    hookTimeout: 60_000,
  },
});
