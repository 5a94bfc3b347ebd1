import { defineImportLintRule } from '../import-rule.ts';
import {
  allowedUpwardTestImports,
  isTestFile,
  layerRankOf,
  srcFolderOf,
  testOnlyFolders,
} from '../layout.ts';

/**
 * Imports between the folders of src point one way only. Type imports count, since they also create coupling.
 */
export const importDirectionRule = defineImportLintRule('direction', ({ from, to }) => {
  const own = srcFolderOf(from);
  if (own === undefined) return undefined;
  const other = srcFolderOf(to);
  if (other === undefined) return `The platform does not import from outside src (${to}).`;
  if (own === other || (isTestFile(from) && testOnlyFolders.includes(other))) return undefined;
  if (isTestFile(from) && allowedUpwardTestImports[own]?.includes(other)) return undefined;
  const rank = layerRankOf(own);
  const otherRank = layerRankOf(other);
  if (rank === undefined || otherRank === undefined) {
    const unknown = rank === undefined ? own : other;
    return `src/${unknown} has no place in the order of folders in tools/tidy/layout.ts.`;
  }
  if (otherRank < rank) return undefined;
  const where = otherRank === rank ? 'beside' : 'above';
  return `src/${own} imports from src/${other}, which stands ${where} it.`;
});
