// Which files are in the shared build (docs/decisions/0001).
import fs from 'node:fs';
import path from 'node:path';

export const repositoryRoot = path.resolve(import.meta.dirname, '../..');

/** Files that run when they are loaded. Each has a chunk to itself, so that no other import runs it. */
const programs = ['{src,systems}/**/main.ts', 'src/cli/run/claim.ts', 'src/entries/register/index.ts'];

/** Files that are loaded by their URL, which a bundler cannot follow. */
const modulesLoadedByUrl = ['systems/*/system.ts', 'systems/*/*/{served,showcase,route}.ts'];

/** A user's files run from their sources, because a bundle changes import order and `import.meta`. */
const shippedFolder = /^(src|systems\/(echo|kvs|toystore|barbershop))\//;

/** The simulator knows stack frames by their paths, and the rest is not part of a running system. */
const sourceOnlyFolder = /^src\/verification\/|\/(testing|acceptance|page)\//;

/** The packages that most processes load and that consist of many files, with their own dependencies. */
const builtPackage =
  /^(fastify|kysely|zod|jose|@exodus\/bytes|@bufbuild\/protobuf|@connectrpc\/connect)(\/|$)/;

/** Large dependencies of Fastify, which it loads only on demand. */
const lazyPackage = /^(pino|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)(\/|$)/;

export const isInPackage = (file: string): boolean => file.split(path.sep).includes('node_modules');

export function findProgramFiles(): string[] {
  return find(programs);
}

/** Returns the files at which a process can enter the build: programs, and the exports of the package. */
export function findEntryFiles(): string[] {
  const manifest = fs.readFileSync(path.join(repositoryRoot, 'package.json'), 'utf8');
  const exports: Record<string, string | { default: string }> = JSON.parse(manifest).exports;
  const exported = Object.values(exports).map((each) => (typeof each === 'string' ? each : each.default));
  return find([...programs, ...modulesLoadedByUrl, ...exported]);
}

/** Whether the build contains `file`, which `importer` names as `specifier`. */
export function isBuilt(file: string, specifier: string, importer: string): boolean {
  if (!isInPackage(file)) return isBuiltOwnFile(file);
  return isInPackage(importer) ? !lazyPackage.test(specifier) : builtPackage.test(specifier);
}

function isBuiltOwnFile(file: string): boolean {
  const name = path.relative(repositoryRoot, file).replaceAll(path.sep, '/');
  return /\.[jt]s$/.test(name) && shippedFolder.test(name) && !sourceOnlyFolder.test(name);
}

function find(patterns: readonly string[]): string[] {
  const files = fs.globSync([...patterns], { cwd: repositoryRoot });
  return files.map((file) => path.join(repositoryRoot, file)).filter(isBuiltOwnFile);
}
