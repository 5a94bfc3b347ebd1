import { existsSync, readFileSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import type { ComposeBuildConfig } from '../../operations/deploy/index.ts';
import type { Topology } from '../../operations/topology/index.ts';
import { type Monorepo, monorepoOf, readPackageManifest } from '../init/monorepo.ts';
import { withPnpmVersionOf } from '../init/pnpm-version.ts';
import { holdfastPackageFolder } from '../init/project.ts';
import { commandsForInstalling } from '../package-commands.ts';

/** The programs that the official Node image has. */
const basePrograms = ['node', 'npm', 'npx', 'sh', 'bash', 'holdfast'];

const template = (name: string): string =>
  readFileSync(join(holdfastPackageFolder, 'templates', name), 'utf8');

/** The files that build the project's image, by their names in its folder. */
export function dockerImageBuildFiles(home: string): Map<string, string> {
  const monorepo = monorepoOf(home);
  // The ignore file is named after this Dockerfile, because the root's .dockerignore belongs to the
  // workspace's other images.
  const isInWorkspace = monorepo !== undefined && monorepo.root !== home;

  return new Map([
    ['Dockerfile', withPnpmVersionOf(home, dockerfileOf(monorepo))],
    [isInWorkspace ? 'Dockerfile.dockerignore' : '.dockerignore', template('dockerignore')],
  ]);
}

function dockerfileOf(monorepo: Monorepo | undefined): string {
  if (monorepo === undefined) return template('Dockerfile');
  return template('workspace.Dockerfile').replace('=.\n', () => `=${JSON.stringify(monorepo.project)}\n`);
}

/**
 * Whether an image file may be written: it does not exist yet, or it is an unmodified Dockerfile from before
 * the project joined a workspace or used pnpm.
 */
export function isDockerBuildFileReplaceable(home: string, name: string): boolean {
  const file = join(home, name);
  if (!existsSync(file)) return true;
  if (name !== 'Dockerfile') return false;

  const text = readFileSync(file, 'utf8');
  const needed = dockerfileOf(monorepoOf(home));
  const unmodified = [needed, template(name), withPnpmVersionOf(home, template(name))];
  return unmodified.includes(text) && text !== withPnpmVersionOf(home, needed);
}

export function composeBuildConfigOf(home: string): ComposeBuildConfig {
  const monorepo = monorepoOf(home);
  if (monorepo === undefined || monorepo.root === home || !isForWorkspace(home)) return '.';
  return {
    context: relative(home, monorepo.root).replaceAll(sep, '/'),
    dockerfile: `${monorepo.project}/Dockerfile`,
  };
}

const isForWorkspace = (home: string): boolean =>
  /^ARG PROJECT\b/m.test(readFileSync(join(home, 'Dockerfile'), 'utf8'));

/** Returns what would keep the project's image from being built, or a service from starting in it. */
export function dockerImageWarnings(home: string, topology: Topology): string[] {
  const monorepo = monorepoOf(home);
  const packages = withDependencies(home, monorepo);
  const warnings = [
    ...packages.flatMap((folder) => outsideDependencies(folder, monorepo?.root ?? home)),
    ...packages.flatMap(prunedTsconfigBases),
    ...missingPrograms(home, topology),
  ];

  if (monorepo !== undefined && monorepo.root !== home && !isForWorkspace(home)) {
    warnings.push(`This Dockerfile is built from ${home}, without the workspace's packages and lock file.`);
    warnings.push('Move it away, and render again for one that is built from the root of the workspace.');
  }
  return [...new Set(warnings)];
}

/** The project's folder, and those of the workspace's packages that it needs at run time. */
function withDependencies(home: string, monorepo: Monorepo | undefined): string[] {
  const byName = new Map(monorepo?.packages.map((folder) => [readPackageManifest(folder).name, folder]));
  const folders = new Set([home]);
  for (const folder of folders) {
    for (const name of Object.keys(readPackageManifest(folder).dependencies ?? {}))
      folders.add(byName.get(name) ?? home);
  }
  return [...folders];
}

function outsideDependencies(folder: string, context: string): string[] {
  return Object.entries(readPackageManifest(folder).dependencies ?? {}).flatMap(([name, source]) => {
    const path = /^(?:git\+file|file|link):(.*)/.exec(source)?.[1];
    const fromContext = relative(context, resolve(folder, path ?? '.'));
    const isInside = !fromContext.startsWith('..') && !isAbsolute(fromContext) && !isAbsolute(path ?? '.');
    if (isInside) return [];

    const { add } = commandsForInstalling(folder, process.env);
    return [
      `The image cannot be built yet: ${name} is installed from a path outside the project.`,
      `Put the tarball from \`npm pack\` beside package.json, and run: ${add} ./${name}-*.tgz`,
    ];
  });
}

/**
 * Returns the tsconfig's base packages that the image would lack. Services read their tsconfig at start, and
 * the image has no dev dependencies.
 */
function prunedTsconfigBases(folder: string): string[] {
  const file = join(folder, 'tsconfig.json');
  const bases = /"extends"\s*:\s*("[^"]*"|\[[^\]]*\])/.exec(
    existsSync(file) ? readFileSync(file, 'utf8') : '',
  );
  const { dependencies = {} } = readPackageManifest(folder);
  return [...(bases?.[1] ?? '').matchAll(/"((?:@[\w.-]+\/)?\w[\w.-]*)[^"]*"/g)]
    .map(([, name = '']) => name)
    .filter((name) => !(name in dependencies))
    .map((name) => `${file} extends ${name}, which the image will lack. List it under "dependencies".`);
}

function missingPrograms(home: string, { processes }: Topology): string[] {
  const dockerfile = readFileSync(join(home, 'Dockerfile'), 'utf8');
  return processes.flatMap(({ service, program }) => {
    const firstWord = /^\s*(?:\w+=\S*\s+|exec\s+|cd\s+\S+\s*&&\s*)*([\w.+-]+)(\s|$)/;
    const name = firstWord.exec(program?.command ?? '')?.[1];
    if (name === undefined || basePrograms.includes(name) || dockerfile.includes(name)) return [];
    if (isInstalled(name, home)) return [];
    return `${service} runs ${name}, which the image does not have. Install it in the Dockerfile.`;
  });
}

function isInstalled(program: string, home: string): boolean {
  const folders = [home, monorepoOf(home)?.root ?? home];
  return folders.some((folder) => existsSync(join(folder, 'node_modules/.bin', program)));
}
