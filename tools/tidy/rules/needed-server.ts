import path from 'node:path';
import { testServerDependencies } from '../../test/servers.ts';
import type { LintRule } from '../finding.ts';
import { isPathInFolder, isTestFile } from '../layout.ts';
import type { ParsedSourceFile } from '../source.ts';
import type { RepositoryTree } from '../tree.ts';

/**
 * A test that needs a server must say so in its file name, as in `store.redis.test.ts`, and no other test
 * may, because such tests are skipped where the server is missing. The code that needs the server is: a
 * module called `testing/redis...`, its importers, and test code that imports the client library itself.
 */
export const serverTestFileNameRule: LintRule = {
  name: 'needed-server',
  *check(tree) {
    for (const { name: server, client } of testServerDependencies) {
      const needing = needingFiles(tree, server, client);
      for (const { path: file } of tree.sources) {
        if (!file.endsWith('.test.ts')) continue;
        const isNamed = path.posix.basename(file).includes(`.${server}.`);
        if (needing.has(file) === isNamed) continue;
        const sentence = isNamed
          ? `It imports nothing that needs ${server}: leave that out of its name.`
          : `It needs ${server}: call it ${plainName(file)}.${server}.test.ts.`;
        yield { file, line: 1, sentence };
      }
    }
  },
};

/** Returns the test code that needs the server, directly or through its imports. */
function needingFiles(
  tree: RepositoryTree,
  server: string,
  client: string | undefined,
): ReadonlySet<string> {
  // `holdfast/testing` loads a server's client only when it is used.
  const tests = tree.sources.filter(
    ({ path: file }) => isTestFile(file) && !isPathInFolder(file, 'src/entries/testing'),
  );
  const needing = new Set(
    tests.filter((source) => usesServer(source, server, client)).map((source) => source.path),
  );
  for (let before = -1; before < needing.size;) {
    before = needing.size;
    for (const source of tests) if (importsOneOf(source, needing)) needing.add(source.path);
  }
  return needing;
}

function usesServer(
  { path: file, imports }: ParsedSourceFile,
  server: string,
  client: string | undefined,
): boolean {
  const isNamed = path.posix.basename(file).startsWith(server) && /\/testing\/[^/]+$/.test(file);
  return isNamed || imports.some(({ target }) => target.kind === 'package' && target.name === client);
}

function importsOneOf({ imports }: ParsedSourceFile, files: ReadonlySet<string>): boolean {
  return imports.some(
    ({ target, typeOnly }) => !typeOnly && target.kind === 'file' && files.has(target.path),
  );
}

/** Returns a test file's base name, such as `store` for `a/store.test.ts`. */
function plainName(file: string): string {
  return path.posix.basename(file, '.test.ts');
}
