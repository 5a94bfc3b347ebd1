import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { hangTimeouts } from './tools/test/limits.ts';
import { LongestFirstSequencer } from './tools/test/longest-first.ts';

// Shares a compile cache among the tests and the thousands of processes that they start. Without it, each
// process would compile all of its code.
process.env.NODE_COMPILE_CACHE ??= path.join(import.meta.dirname, 'node_modules/.cache/holdfast/compiled');

export default defineConfig({
  test: {
    include: ['{src,systems,tools,simulations,bench}/**/*.test.ts'],
    exclude: ['**/node_modules/**'],
    pool: 'forks',
    // Node runs the tests directly from the source files, as it runs the program. A few worker processes run
    // all test files, because starting a process for each file took as long as most tests do.
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: [
      // Otherwise a test that allocates many buffers makes V8 mark its worker's whole heap repeatedly.
      '--external-memory-accounted-in-global-limit',
      // A test that measures memory first collects the garbage of earlier files.
      '--expose-gc',
    ],
    // The set-up hides imports from vitest, whose watch mode needs them.
    setupFiles: process.argv.includes('run') ? ['tools/test/setup.ts'] : [],
    // Tests start processes of their own. tools/test.ts sets the number for a whole tier.
    maxWorkers: 2,
    sequence: { sequencer: LongestFirstSequencer },
    expect: { poll: { timeout: hangTimeouts.pollMs } },
    testTimeout: hangTimeouts.testMs,
    hookTimeout: hangTimeouts.testMs,
  },
});
