export { manualClock } from './manual-clock.ts';
export { fastStartArguments, holdfastBin, runNodeSync, spawnNode } from './node.ts';
export { steadyHost } from './steady-host.ts';
export { TestFolder } from './test-folder.ts';
export { type IpcMessage, nodeOutput, type ProcessResult, TestProcess } from './test-process.ts';
