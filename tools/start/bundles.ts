import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'rolldown';

const root = path.resolve(import.meta.dirname, '../..');
const cache = path.join(root, 'node_modules/.cache/holdfast/bundles');

/**
 * The programs to bundle. A program that imports a user's module is excluded, because that module would load
 * a second copy of Holdfast.
 */
const programs = ['src/servers/{registry,gateway,collector,console}/main.ts', 'systems/*/*/main.ts'];

/** Native code, and large packages that are loaded only on demand. */
const external = /^(@duckdb\/.*|redis|pino|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)$/;

/** Modification times are cached, because the programs share most of their source files. */
const modified = new Map<string, number | undefined>();

function modifiedMs(file: string): number | undefined {
  if (!modified.has(file)) modified.set(file, fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs);
  return modified.get(file);
}

/** Returns the path of an up-to-date bundle for the path of each program that can be bundled. */
export async function ensureProgramBundles(): Promise<Record<string, string>> {
  const built: Record<string, string> = {};
  const prepare = async (program: string): Promise<void> => {
    const main = path.join(root, program);
    const bundle = path.join(cache, `${path.dirname(program).replaceAll(path.sep, '-')}.mjs`);
    if (!isFresh(main, bundle)) await build(main, bundle);
    built[main] = bundle;
  };
  // A program that cannot be bundled runs from its sources, and Node reports what is wrong with them.
  await Promise.allSettled(fs.globSync(programs, { cwd: root }).map(prepare));
  return built;
}

function isFresh(main: string, bundle: string): boolean {
  try {
    const inputs: Record<string, number> = JSON.parse(fs.readFileSync(`${bundle}.json`, 'utf8'));
    return main in inputs && Object.entries(inputs).every(([file, atMs]) => modifiedMs(file) === atMs);
  } catch {
    return false;
  }
}

/** Writes the bundle, and beside it the modification time of every file that it depends on. */
async function build(main: string, bundle: string): Promise<void> {
  const inputs: Record<string, number | undefined> = {};
  const note = (file: string): void => {
    inputs[file] = modifiedMs(file);
  };
  await (await import('rolldown')).build({
    input: main,
    cwd: root,
    platform: 'node',
    logLevel: 'silent',
    external,
    plugins: [sourcesOf(note)],
    output: { file: bundle, codeSplitting: false, keepNames: true, comments: false },
  });
  modified.delete(bundle);
  for (const file of [bundle, import.meta.filename, path.join(root, 'package-lock.json')]) note(file);
  fs.writeFileSync(`${bundle}.json`, JSON.stringify(inputs));
}

/**
 * A bundler plugin that reports each of Holdfast's own source files to `note`, and preserves their
 * `import.meta` paths, so that relative file lookups still work.
 */
function sourcesOf(note: (file: string) => void): Plugin {
  return {
    name: 'sources',
    load: {
      filter: { id: { include: /\.[jt]s$/, exclude: /node_modules/ } },
      async handler(file) {
        note(file);
        // Replace `createRequire` with a plain `require`, which the bundler can follow and still loads
        // lazily.
        const code = fs
          .readFileSync(file, 'utf8')
          .replace("createRequire(import.meta.url)('kysely')", "require('kysely')")
          .replace('const require = createRequire(import.meta.url);', '');
        const define = {
          'import.meta.url': JSON.stringify(pathToFileURL(file).href),
          'import.meta.dirname': JSON.stringify(path.dirname(file)),
        };
        if (!code.includes('import.meta')) return code;
        return (await import('rolldown/utils')).transformSync(file, code, { define }).code;
      },
    },
  };
}
