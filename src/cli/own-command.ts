import { existsSync, realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellQuote } from '../foundation/std/index.ts';
import { commandsForRunning } from './package-commands.ts';

const binPath = 'src/cli/bin.mjs';
/** bin.mjs is not compiled, so it is in `src` in the published package too. */
export const ownBinFile = fileURLToPath(new URL('../../src/cli/bin.mjs', import.meta.url));

/** Returns the words that start Holdfast again from `folder`. */
export function ownCommand(environment: NodeJS.ProcessEnv = process.env, folder = process.cwd()): string {
  const { HOLDFAST_STARTED_AS: given, npm_config_package: packages, PATH = '' } = environment;
  if (given) return given;

  // npm separates the values of a repeated option with an empty line.
  const options = packages?.split('\n\n').map((source) => `--package ${shellQuote(source)}`);
  if (packages) return `npx ${options?.join(' ')} holdfast`;
  if (isInstalledFor(folder)) return commandsForRunning(folder, environment).holdfast;

  // Package managers add a node_modules/.bin to the path for one command only.
  const folders = PATH.split(delimiter).filter((each) => !each.includes('node_modules'));
  const onPath = folders.map((each) => join(each, 'holdfast')).find((file) => existsSync(file));
  return onPath !== undefined && realpathSync(onPath) === ownBinFile
    ? 'holdfast'
    : `node ${shellQuote(ownBinFile)}`;
}

/** npx finds an installation in any folder above, but a package's own command only in the nearest package. */
function isInstalledFor(folder: string, isBelowPackage = false): boolean {
  if (existsSync(join(folder, 'node_modules/holdfast', binPath))) return true;
  if (!isBelowPackage && join(folder, binPath) === ownBinFile) return true;

  const isPackage = ['package.json', 'node_modules'].some((name) => existsSync(join(folder, name)));
  return dirname(folder) !== folder && isInstalledFor(dirname(folder), isBelowPackage || isPackage);
}
