import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { shellQuote } from '../foundation/std/index.ts';

/** The config that a command reads and the data folder that it uses. */
export interface ConfigAndDataPaths {
  /** Undefined when there is no config here or above. */
  readonly configFile: string | undefined;
  /** The config's path, formatted for display. */
  readonly config: string;
  readonly dataFolder: string;
}

export interface ConfigAndDataPathOptions {
  readonly config?: string | undefined;
  readonly data?: string | undefined;
}

export const configFileNames = [
  'holdfast.config.ts',
  'holdfast.config.mts',
  'holdfast.config.js',
  'holdfast.config.mjs',
];

/** Finds the given config, or the nearest one from here upwards. The data folder is beside it by default. */
export function findConfigAndDataPaths(
  options: ConfigAndDataPathOptions,
  from: string,
): ConfigAndDataPaths {
  const configFile = options.config === undefined ? nearestConfig(from) : resolve(from, options.config);
  const home = configFile === undefined ? from : dirname(configFile);
  return {
    configFile: configFile !== undefined && existsSync(configFile) ? configFile : undefined,
    config: configFile === undefined ? (configFileNames[0] ?? '') : displayPath(configFile, from),
    dataFolder: options.data === undefined ? join(home, '.holdfast') : resolve(from, options.data),
  };
}

/** Returns the options that select the same config and data from any folder, each after a space. */
export function commandOptionsOf(options: ConfigAndDataPathOptions, from: string): string {
  const given = (['config', 'data'] as const).flatMap((name) => {
    const path = options[name];
    return path === undefined ? [] : ` --${name} ${shellQuote(resolve(from, path))}`;
  });
  return given.join('');
}

export function missingConfigMessage(
  workspace: ConfigAndDataPaths,
  options: ConfigAndDataPathOptions,
): string {
  if (options.config !== undefined) return `There is no config file ${workspace.config}.`;
  const how = 'Write one (docs/reference/config.md says how), or name it with --config.';
  return `There is no ${workspace.config} here or in a folder above. ${how}`;
}

function nearestConfig(from: string): string | undefined {
  for (let folder = from; ; folder = dirname(folder)) {
    const found = configFileNames.map((name) => join(folder, name)).find((file) => existsSync(file));
    if (found !== undefined) return found;
    if (dirname(folder) === folder) return undefined;
  }
}

/** Formats a path for display: relative, unless it is outside the given folder. */
export function displayPath(file: string, from: string): string {
  const short = relative(from, file);
  return short.startsWith('..') ? file : short;
}
