import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import { type ProjectPackageJson, packageJsonFor } from '../init/manifest.ts';
import { withPnpmVersionOf } from '../init/pnpm-version.ts';
import { exampleSystemNames, newProjectFiles, type ProjectFiles } from '../init/project.ts';
import { addHoldfastDependency } from '../init/source.ts';
import { type CliCommandHandler, commandError, exitCodes, UsageError } from '../invocation.ts';
import { commandsForInstalling, npm, type PackageCommands } from '../package-commands.ts';
import { suggestName } from '../terminal/text.ts';
import { configFileNames } from '../workspace.ts';

/** Existing files with these names are kept. Any other existing file stops `init`. */
const keepable = [
  'package.json',
  'tsconfig.json',
  '.gitignore',
  'Dockerfile',
  '.dockerignore',
  'README.md',
];

export const runInitCommand: CliCommandHandler = async ({
  args: [name = '.'],
  options: { example },
  folder,
  environment,
  out,
  err,
}) => {
  const examples = exampleSystemNames();
  if (example !== undefined && !examples.includes(example))
    throw new UsageError(`There is no example ${example}.${suggestName(example, examples)}`);
  const target = resolve(folder, name);
  const exists = (file: string): boolean => existsSync(join(target, file));
  try {
    const existing = exists('package.json') ? readManifest(join(target, 'package.json')) : undefined;
    const files = newProjectFiles(example, existing === undefined || existing.type === 'module');
    const { holdfast } = { ...existing?.devDependencies, ...existing?.dependencies };
    const manifest = packageJsonFor(basename(target), files, holdfast ?? addHoldfastDependency(files));
    files.set('package.json', `${JSON.stringify(manifest, null, 2)}\n`);
    files.set('Dockerfile', withPnpmVersionOf(target, String(files.get('Dockerfile'))));
    const manager = commandsForInstalling(target, environment);
    files.set('README.md', withCommandsOf(manager, String(files.get('README.md'))));
    const kept = keepable.filter(exists);
    for (const file of kept) files.delete(file);
    const conflicts = [...new Set([...configFileNames, ...files.keys()])].filter(exists);
    if (conflicts.length > 0) {
      const names = conflicts.slice(0, 5).join(', ');
      err.line(`Nothing was written, because ${target} already has ${names}. Choose another folder.`);
      return exitCodes.failed;
    }
    write(target, files);
    out.line(
      `Wrote ${files.size} files to ${target}.${kept.length > 0 ? ` Kept: ${kept.join(', ')}.` : ''}`,
    );
    out.line('Next:');
    if (target !== folder) out.exact(`  cd ${/^[\w./-]+$/.test(name) ? name : JSON.stringify(name)}`);
    for (const step of nextSteps(manager, manifest, existing)) out.verbatim(`  ${step}`);
    if (kept.includes('.gitignore')) out.line('Add .holdfast/ and .env to .gitignore: they hold secrets.');
    return exitCodes.fine;
  } catch (error) {
    throw commandError(`The project cannot be written to ${target}: ${describeError(error)}`);
  }
};

function readManifest(file: string): Partial<ProjectPackageJson> {
  try {
    return JSON.parse(new TextDecoder().decode(readFileSync(file))) as Partial<ProjectPackageJson>;
  } catch (error) {
    throw new Error(`its package.json is not valid JSON (${describeError(error)}).`);
  }
}

/** Rewrites the commands in a Markdown text, which are written for npm. */
function withCommandsOf(manager: PackageCommands, text: string): string {
  return text.replaceAll(npm.holdfast, manager.holdfast).replaceAll('`npm ', `\`${manager.name} `);
}

function write(target: string, files: ProjectFiles): void {
  for (const [name, content] of files) {
    const file = join(target, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { flag: 'wx' });
  }
}

/**
 * Returns the next steps to print. An existing package.json is left alone, so they list what to add to it.
 */
function nextSteps(
  manager: PackageCommands,
  wanted: ProjectPackageJson,
  existing: Partial<ProjectPackageJson> | undefined,
): string[] {
  const drill = `${manager.holdfast} drill kill      # in a second terminal`;
  if (existing === undefined) return [`${manager.name} install`, `${manager.name} start`, drill];
  const has = { ...existing.dependencies, ...existing.devDependencies };
  const install = (command: string, packages: ProjectPackageJson['dependencies']): string[] => {
    const missing = Object.entries(packages).filter(([name]) => !(name in has));
    return missing.length === 0
      ? []
      : [`${command} ${missing.map((each) => `"${each.join('@')}"`).join(' ')}`];
  };
  return [
    ...install(manager.add, wanted.dependencies),
    ...install(manager.addForDevelopment, wanted.devDependencies),
    `${manager.holdfast} up --watch`,
    drill,
  ];
}
