import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { HoldfastError } from '../../foundation/std/index.ts';
import { describeChangedDependencies } from './dependencies.ts';
import { linkPackagesIntoReleaseCopy } from './packages.ts';

/** A temporary copy of an older release. */
export interface OlderRelease {
  readonly configFile: string;
  /** Set if the two releases need different packages. */
  readonly warning: string | undefined;
  /** Removes the copy. It is also removed when the process exits. */
  remove(): void;
}

const notCopied = new Set(['node_modules', '.git', '.holdfast']);

/**
 * Copies a folder, or else a git revision, and makes it runnable with the installed Holdfast. It writes to
 * neither the working tree nor the repository. Throws `not_found` if `old` is neither, or has no config.
 */
export function checkOutRelease(old: string, from: string, currentConfig: string): OlderRelease {
  const project = realpathSync(dirname(currentConfig));
  const repository = git(project, ['rev-parse', '--show-toplevel']);
  const given = resolve(from, old);
  const isFolder = old !== '' && statSync(given, { throwIfNoEntry: false })?.isDirectory() === true;
  const revision = git(project, ['rev-parse', '--verify', '--end-of-options', `${old}^{tree}`]);

  // The given folder may hold the whole repository, or only the project.
  const inRepository = relative(repository ?? project, project);
  const hasConfig = (folder: string): boolean => existsSync(join(folder, basename(currentConfig)));
  const isWholeRepository = isFolder && hasConfig(join(given, inRepository));
  const isProject = isFolder && !isWholeRepository && hasConfig(given);
  const folder = isWholeRepository || isProject ? realpathSync(given) : undefined;
  if (folder === undefined && revision === undefined) throw notFound(old, isFolder, repository);

  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'holdfast-release-')));
  const remove = (): void => {
    process.off('exit', remove);
    rmSync(scratch, { recursive: true, force: true });
  };
  process.on('exit', remove);

  try {
    const copy = join(scratch, 'old');
    mkdirSync(copy);
    if (folder !== undefined) copyFolder(folder, copy);
    else extract(repository ?? project, String(revision), copy);

    const projectPath = isProject ? '' : inRepository;
    const configFile = join(copy, projectPath, basename(currentConfig));
    if (!existsSync(configFile)) {
      const text = `${old} has no ${join(projectPath, basename(currentConfig))}. Name a release that has it.`;
      throw new HoldfastError('not_found', text);
    }

    const places = { copy, current: isProject ? project : (repository ?? project), projectPath, folder };
    linkPackagesIntoReleaseCopy(places);
    return { configFile, warning: describeChangedDependencies(places), remove };
  } catch (error) {
    remove();
    throw error;
  }
}

function notFound(old: string, isFolder: boolean, repository: string | undefined): HoldfastError {
  if (isFolder) return new HoldfastError('not_found', `The folder ${old} has no config of Holdfast.`);

  const advice =
    repository === undefined
      ? 'This project is not in a git repository, so name a folder with the older project.'
      : 'A shallow clone, as in CI, may have to fetch it first.';
  return new HoldfastError('not_found', `"${old}" is neither a folder nor a git revision. ${advice}`);
}

function copyFolder(folder: string, copy: string): void {
  const filter = (path: string): boolean => path === folder || !notCopied.has(basename(path));
  cpSync(folder, copy, { recursive: true, verbatimSymlinks: true, filter });
}

/**
 * Extracts a git tree through a temporary index. `git archive` would leave out the files that are marked
 * `export-ignore`.
 */
function extract(repository: string, tree: string, copy: string): void {
  const env = { ...process.env, GIT_INDEX_FILE: join(dirname(copy), 'index') };
  const commands = [
    ['-c', 'core.splitIndex=false', 'read-tree', '--no-sparse-checkout', tree],
    ['checkout-index', '--all', `--prefix=${copy}/`],
  ];

  for (const args of commands) {
    const { status, stderr } = spawnSync('git', args, { cwd: repository, env, encoding: 'utf8' });
    if (status !== 0)
      throw new HoldfastError('failed_precondition', `git cannot copy the old release: ${stderr.trim()}`);
  }
}

/** Returns undefined if the command fails, or git is not installed. */
function git(cwd: string, args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}
