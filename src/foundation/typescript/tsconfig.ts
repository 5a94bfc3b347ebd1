import { existsSync, readFileSync } from 'node:fs';
import { createRequire, findPackageJSON } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as GetTsconfig from 'get-tsconfig';

export type CompilerOptions = GetTsconfig.TsConfigJson.CompilerOptions;

interface Project {
  readonly options: CompilerOptions;
  readonly references: readonly string[];
  readonly includes: (file: string) => boolean;
  readonly targetsOf: (specifier: string) => string[];
  /** Why the tsconfig cannot be read. The project then has no settings. */
  readonly problem: string | undefined;
}

const nearest = new Map<string, string | undefined>();
const texts = new Map<string, string>();
const projects = new Map<string, Project>();

/** The paths that `paths` and `baseUrl` give for a specifier, without extensions added. */
export function tsconfigAliasTargets(specifier: string, file: string): string[] {
  const tsconfig = nearestTsconfig(dirname(file));
  if (tsconfig === undefined || !maySet(tsconfig, /"(paths|baseUrl)"/)) return [];
  return projectOf(file, tsconfig).targetsOf(specifier);
}

export function compilerOptionsOf(file: string): CompilerOptions {
  const tsconfig = nearestTsconfig(dirname(file));
  return tsconfig === undefined ? {} : projectOf(file, tsconfig).options;
}

/** Whether a class field without an initializer is only a type, as before ES2022. ORM models rely on that. */
export function usesLegacyClassFields(file: string): boolean {
  const oldTarget = /\bes(3|5|6|201\d|202[01])\b/i;
  const tsconfig = nearestTsconfig(dirname(file));
  if (tsconfig === undefined) return false;
  if (!maySet(tsconfig, oldTarget) && !maySet(tsconfig, /"useDefineForClassFields"/)) return false;

  const { useDefineForClassFields, target = '' } = compilerOptionsOf(file);
  return !(useDefineForClassFields ?? !oldTarget.test(target));
}

export function emitsCommonJs(file: string): boolean {
  const setting = /"module"\s*:\s*"(commonjs|node)/i;
  const tsconfig = nearestTsconfig(dirname(file));
  if (tsconfig === undefined || !maySet(tsconfig, setting) || isModulePackage(file)) return false;
  return /^(commonjs|node)/i.test(compilerOptionsOf(file).module ?? '');
}

/** Returns why the file's tsconfig cannot be read, as when it extends a package that is not installed. */
export function tsconfigProblemOf(file: string): string | undefined {
  const tsconfig = nearestTsconfig(dirname(file));
  if (tsconfig === undefined || !maySet(tsconfig, /"extends"/)) return undefined;
  return projectOf(file, tsconfig).problem;
}

function nearestTsconfig(folder: string): string | undefined {
  if (nearest.has(folder)) return nearest.get(folder);

  const file = join(folder, 'tsconfig.json');
  const isTop = dirname(folder) === folder || basename(folder) === 'node_modules';
  if (existsSync(file)) nearest.set(folder, file);
  else nearest.set(folder, isTop ? undefined : nearestTsconfig(dirname(folder)));
  return nearest.get(folder);
}

/** A text search for the setting, which saves most projects from loading the tsconfig parser. */
function maySet(tsconfig: string, setting: RegExp): boolean {
  const text = texts.get(tsconfig) ?? readFileSync(tsconfig, 'utf8');
  texts.set(tsconfig, text);
  return setting.test(text) || /"(extends|references)"/.test(text);
}

/**
 * In Vite and Nx projects, tsconfig.json includes no files itself, and only references the configs that
 * include them.
 */
function projectOf(file: string, tsconfig: string): Project {
  const project = readProject(tsconfig);
  if (project.includes(file)) return project;

  const referenced = project.references.filter((each) => existsSync(each)).map(readProject);
  return referenced.find(({ includes }) => includes(file)) ?? project;
}

function readProject(path: string): Project {
  const known = projects.get(path);
  if (known !== undefined) return known;

  const library: typeof GetTsconfig = createRequire(import.meta.url)('get-tsconfig');
  const { config, problem } = parse(library, path);
  const matchFile = library.createFilesMatcher({ path, config });
  const project: Project = {
    options: config.compilerOptions ?? {},
    references: (config.references ?? []).map((reference) =>
      resolve(dirname(path), reference.path, reference.path.endsWith('.json') ? '' : 'tsconfig.json'),
    ),
    includes: (file) => matchFile(file) !== undefined,
    targetsOf: library.createPathsMatcher({ path, config }) ?? (() => []),
    problem,
  };
  projects.set(path, project);
  return project;
}

/** A base such as `@tsconfig/node24` is often a dev dependency, which a production installation lacks. */
function parse(
  library: typeof GetTsconfig,
  path: string,
): { config: GetTsconfig.TsConfigJsonResolved; problem?: string } {
  try {
    return { config: library.parseTsconfig(path) };
  } catch (cause) {
    return { config: {}, problem: `${path} cannot be read: ${(cause as Error).message}` };
  }
}

export function isModulePackage(file: string): boolean {
  if (file.endsWith('.mts')) return true;

  const manifest = findPackageJSON(pathToFileURL(file));
  return (
    manifest?.endsWith('package.json') === true &&
    /"type"\s*:\s*"module"/.test(readFileSync(manifest, 'utf8'))
  );
}
