import { defineImportLintRule } from '../import-rule.ts';
import { importableSubfolders, isPathInFolder, isTestFile, srcFolderOf } from '../layout.ts';

/** The project's own programs, which no user gets a copy of. */
const privateFolders = ['bench', 'simulations', 'tools'];

/**
 * A folder of src must be imported through its index file. Code that users copy, such as a system, must
 * import it by the package name, and so can use only the public API.
 */
export const importViaIndexRule = defineImportLintRule('entry', ({ from, to, specifier }) => {
  const own = srcFolderOf(from);
  const other = srcFolderOf(to);
  if (other === undefined || other === own) return undefined;
  // The plain JavaScript that runs before the platform is loaded has no index, and the tools share it.
  if (isPathInFolder(from, 'tools') && to.endsWith('.mjs')) return undefined;

  if (!specifier.startsWith('.')) {
    return own === undefined ? undefined : `Inside src the path of ${to} is used, not "${specifier}".`;
  }
  if (own === undefined && !mayUsePrivateNames(from)) {
    return 'Users copy this file: import the platform by its package name.';
  }

  // The package's main entry points import individual files, so that they load few modules.
  if (own === 'entries/main' || own === 'entries/testing') return undefined;
  const index = entryTo(to);
  return to === index ? undefined : `src/${other} is entered only through ${index}.`;
});

function mayUsePrivateNames(file: string): boolean {
  if (isPathInFolder(file, 'systems')) return isTestFile(file);
  return privateFolders.some((folder) => isPathInFolder(file, folder));
}

function entryTo(file: string): string {
  const sub = importableSubfolders.find((folder) => isPathInFolder(file, folder));
  return `${sub ?? `src/${srcFolderOf(file)}`}/index.ts`;
}
