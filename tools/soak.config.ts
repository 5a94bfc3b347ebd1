import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { hangTimeouts } from './test/limits.ts';

/**
 * `npm run soak`: runs the long tests on real processes, one at a time so that they do not disturb each
 * other's measurements.
 */
export default defineConfig({
  test: {
    root: path.resolve(import.meta.dirname, '..'),
    include: ['{src,systems,simulations,tools}/**/*.soak.ts'],
    exclude: ['**/node_modules/**'],
    // Soak tests choose their size with `inject('isFull')`.
    provide: { isFull: process.env.HOLDFAST_SOAK === 'full' },
    pool: 'forks',
    // As in the other tests, Node runs the source files directly, without Vite's transforms.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    fileParallelism: false,
    testTimeout: 15 * 60_000,
    hookTimeout: hangTimeouts.testMs,
    expect: { poll: { timeout: hangTimeouts.pollMs } },
  },
});
