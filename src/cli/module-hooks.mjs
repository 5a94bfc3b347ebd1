// Module hooks that shorten the start of a process (docs/decisions/0001).
import fs from 'node:fs';
import module from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chunkFolderUrl, openFreshSharedBuild } from './build-file.mjs';

const sourceFolder = new URL('../../src/', import.meta.url).href;
const compiledFolder = new URL('../../dist/', import.meta.url).href;
const dependencies = ['kysely', 'zod', 'jose', '@bufbuild/protobuf', '@connectrpc/connect'];
const relative = /^\.\.?\/[\w./-]+\.[jt]s$/;

const knownFolders = [sourceFolder, compiledFolder, ...dependencies.flatMap(ownCopyOf)];
const isKnown = (url) => knownFolders.some((folder) => url.startsWith(folder));

/** Returns the folder of the copy that Holdfast imports. A user's copy may be of any other version. */
function ownCopyOf(name) {
  const searched = module.createRequire(import.meta.url).resolve.paths(name);
  const isReadable = (path) => process.permission?.has('fs.read', path) !== false && fs.existsSync(path);
  const folder = searched.map((each) => join(each, name)).find(isReadable);
  return folder === undefined ? [] : `${pathToFileURL(fs.realpathSync(folder)).href}/`;
}

/** For a process that runs the sources. */
export function registerResolveHook() {
  module.registerHooks({ resolve });
}

export function registerModuleHooks() {
  const build = mustRunSources() ? undefined : openFreshSharedBuild();
  if (build === undefined) {
    module.registerHooks({ resolve, load });
    return;
  }

  module.registerHooks({ resolve, load: (url, context, next) => loadFromBuild(build, url, context, next) });
  process.once('uncaughtExceptionMonitor', () => {
    console.error(
      'This process runs the shared build. With HOLDFAST_BUILD=off, stacks name the source files.',
    );
  });
}

function mustRunSources() {
  const nodeOptions = [...process.execArgv, ...(process.env.NODE_OPTIONS?.split(' ') ?? [])];
  const isDebugged = nodeOptions.some((option) => option.startsWith('--inspect'));
  return isDebugged || process.env.HOLDFAST_BUILD === 'off';
}

/**
 * Node resolves each import with several system calls and a parse of package.json. Between the files of
 * Holdfast, and of its own copies of the dependencies above, the result is known: all are ES modules, and
 * none is a symbolic link.
 */
function resolve(specifier, context, nextResolve) {
  if (specifier.startsWith(chunkFolderUrl)) return { url: specifier, format: 'module', shortCircuit: true };

  const { parentURL = '', conditions } = context;
  if (relative.test(specifier) && isKnown(parentURL) && conditions.includes('import')) {
    const url = new URL(specifier, parentURL).href;
    const format = url.endsWith('.ts') ? 'module-typescript' : 'module';
    if (isKnown(url)) return { url, format, shortCircuit: true };
  }
  return nextResolve(specifier, context);
}

/**
 * Node reads a module into a buffer and then decodes it, which takes much longer than reading it as text. The
 * files of dependencies are left to Node, because a user's own hooks may instrument or replace them.
 */
function load(url, context, nextLoad) {
  if (context.format !== 'module' || !url.startsWith(compiledFolder)) return nextLoad(url, context);
  return { format: 'module', source: fs.readFileSync(fileURLToPath(url), 'utf8'), shortCircuit: true };
}

/**
 * A file of the build keeps its URL, but its code is a facade that exports from the file's chunk. So a module
 * is evaluated once, whether a chunk imports it or a file outside the build does.
 */
function loadFromBuild(build, url, context, nextLoad) {
  const built = build.moduleAt(url);
  if (built === undefined) return nextLoad(url, context);

  const { format, code } = built;
  if (format === 'module') return { format, source: code, shortCircuit: true };

  // Node finds the names that a CommonJS file exports in its text, so the text stays, after a `return`.
  const loaded = nextLoad(url, context);
  return { ...loaded, format, source: `${code}${loaded.source}` };
}
