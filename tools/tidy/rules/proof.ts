import { defineImportLintRule } from '../import-rule.ts';
import {
  isLoadGeneratorFile,
  isPathInFolder,
  isTestFile,
  srcFolderOf,
  testOnlyFolders,
} from '../layout.ts';

/** `holdfast simulate`, its library, and the scenarios that it runs. */
const simulates = /\/(simulate|scenario)(\/|\.ts$)/;

/** Shipped code must not import the simulator or the checkers, which exist only to verify it. */
export const noVerificationImportsRule = defineImportLintRule('proof', ({ from, to }) => {
  const own = srcFolderOf(from);
  const other = srcFolderOf(to);
  const ships = own !== undefined || isPathInFolder(from, 'systems') || !from.includes('/');
  if (!ships || isTestFile(from) || simulates.test(from)) return undefined;
  const isProof =
    other !== undefined && other !== own && testOnlyFolders.includes(other) && !isLoadGeneratorFile(from);
  return isProof || isTestFile(to)
    ? `What ships does not use ${to}: that is for tests and simulations.`
    : undefined;
});
