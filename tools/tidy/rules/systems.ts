import { defineImportLintRule } from '../import-rule.ts';
import { exampleSystemNameOf, isPathInFolder, srcFolderOf } from '../layout.ts';

/**
 * An example system imports only its own files, npm packages, and Holdfast by its package name.
 */
export const exampleSystemImportsRule = defineImportLintRule('systems', ({ from, to }) => {
  const own = exampleSystemNameOf(from);
  if (own === undefined) return undefined;
  if (isPathInFolder(to, 'src/cli')) return 'The cli loads systems; a system does not import the cli.';
  if (exampleSystemNameOf(to) === own || srcFolderOf(to) !== undefined) return undefined;
  return `A system imports its own files and the platform, not ${to}.`;
});
