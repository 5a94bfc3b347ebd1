import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The contents of a project's files, by path with forward slashes. */
export type ProjectFiles = Map<string, string | Buffer>;

export const holdfastPackageFolder = fileURLToPath(new URL('../../..', import.meta.url));

/** The systems that come with the package. */
export function exampleSystemNames(): string[] {
  const systems = join(holdfastPackageFolder, 'systems');
  return readdirSync(systems).filter((name) => existsSync(join(systems, name, 'system.ts')));
}

/**
 * The files of a new project, except its package.json. `isModule` is false inside a CommonJS package, where
 * the new files have to be marked as ES modules.
 */
export function newProjectFiles(example: string | undefined, isModule: boolean): ProjectFiles {
  const files: ProjectFiles = new Map();
  const templates = join(holdfastPackageFolder, 'templates');
  // The npm package includes neither .gitignore nor test files, so their templates are stored under other
  // names.
  for (const [name, content] of read(templates)) {
    const isForApp = name.startsWith('app/') || name === 'holdfast.config.ts';
    if ((example !== undefined && isForApp) || name === 'workspace.Dockerfile') continue;
    files.set(name.replace(/^(git|docker)ignore$/, '.$&').replace(/-test\.ts$/, '.test.ts'), content);
  }
  if (example !== undefined) {
    for (const [name, content] of read(join(holdfastPackageFolder, 'systems', example))) {
      if (!isForTests.test(name)) files.set(`systems/${example}/${name}`, content);
    }
    files.set('holdfast.config.ts', exampleConfig(example));
  }
  if (!isModule) {
    files.set(`${example === undefined ? 'app' : 'systems'}/package.json`, '{ "type": "module" }\n');
    files.set('holdfast.config.mts', files.get('holdfast.config.ts') ?? '');
    files.delete('holdfast.config.ts');
  }
  return files;
}

const isForTests = /\.(test|soak)\.ts$|(^|\/)(testing|testdata|survival)\//;

function read(folder: string): [string, Buffer][] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .map((file) => [relative(folder, file).replaceAll(sep, '/'), readFileSync(file)]);
}

function exampleConfig(name: string): string {
  return `import { defineConfig } from 'holdfast';
import ${name} from './systems/${name}/system.ts';

export default defineConfig({ systems: [${name}] });
`;
}
