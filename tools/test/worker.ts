// Turns off two things that vitest does in each worker, and that a single run of the sources does not need.
import module from 'node:module';
import { registerResolveHook } from '../../src/cli/module-hooks.mjs';

// Stripping types keeps every position. With source maps, Node reads those of all dependencies, and formats
// each of the simulator's many stack traces in JavaScript.
module.setSourceMapsSupport(false);

// The newest hook runs first, so vitest's own does not report these imports to its main process.
registerResolveHook();
