import path from 'node:path';
import { defineImportLintRule } from '../import-rule.ts';
import { isPathInFolder, isTestFile } from '../layout.ts';

const folder = 'src/foundation/host/node';
const composers = [
  'src/cli',
  'src/entries/serve',
  'tools',
  'bench',
  'simulations',
  'src/verification/simulate',
];

/** Only code that assembles a process may import the real clock, network and disk. */
export const realHostImportRule = defineImportLintRule('real-host', ({ from, to }) => {
  if (!isPathInFolder(to, folder) || isPathInFolder(from, folder)) return undefined;
  const isComposer = composers.some((composer) => isPathInFolder(from, composer));
  if (isComposer || isTestFile(from) || path.posix.basename(from) === 'main.ts') return undefined;
  return 'Only a main.ts, the cli, tools and tests choose the real host: take a Host as a parameter.';
});
