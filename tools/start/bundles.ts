import { spawnSync } from 'node:child_process';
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
const external =
  /^(@duckdb\/.*|ical\.js|redis|pino|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)$/;

/** Modification times are cached, because the programs share most of their source files. */
const modified = new Map<string, number | undefined>();

function modifiedMs(file: string): number | undefined {
  if (!modified.has(file)) modified.set(file, fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs);
  return modified.get(file);
}

/** Returns the path of an up-to-date bundle for the path of each program that can be bundled. */
export function ensureProgramBundles(): Record<string, string> {
  const mains = fs.globSync(programs, { cwd: root }).map((program) => path.join(root, program));
  const stale = mains.filter((main) => !isFresh(main));
  if (stale.length > 0) {
    // The bundler never returns its memory, so it runs in a process that ends before the services start.
    spawnSync(process.execPath, [path.join(import.meta.dirname, 'build.ts'), ...stale], {
      stdio: 'ignore',
    });
    modified.clear();
  }
  return Object.fromEntries(mains.filter(isFresh).map((main) => [main, bundleOf(main)]));
}

function bundleOf(main: string): string {
  return path.join(cache, `${path.relative(root, path.dirname(main)).replaceAll(path.sep, '-')}.mjs`);
}

function isFresh(main: string): boolean {
  try {
    const inputs: Record<string, number> = JSON.parse(fs.readFileSync(`${bundleOf(main)}.json`, 'utf8'));
    return main in inputs && Object.entries(inputs).every(([file, atMs]) => modifiedMs(file) === atMs);
  } catch {
    return false;
  }
}

/** Writes the bundle, and beside it the modification time of every file that it depends on. */
export async function buildBundle(main: string): Promise<void> {
  const bundle = bundleOf(main);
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
    output: {
      file: bundle,
      codeSplitting: false,
      keepNames: true,
      comments: false,
      // V8 keeps the source in memory, and one character outside Latin-1 doubles the size of all others.
      minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
    },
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
