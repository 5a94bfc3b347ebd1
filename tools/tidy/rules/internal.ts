import path from 'node:path';
import type { LintRule } from '../finding.ts';
import { isInternalExport, namedBindingsOf } from '../internal-names.ts';
import { exampleSystemNameOf, isTestFile } from '../layout.ts';
import { lineNumberAtOffset } from '../walk.ts';

/** The internal names that systems import for lack of a public way. This list may only shrink. */
const toleratedNames: ReadonlySet<string> = new Set([
  // Lab mode, which admits the original clients.
  'admitsLabClients',
  'guardUnlessLab',
  'isLabMode',
  // The barbershop refuses login CSRF inside a typed handler, and recognizes a gateway's requests.
  'crossSiteCredentialsError',
  'isCrossSiteWrite',
  'identityHeader',
  // kvs serves keys without Fastify, forwards requests as a proxy, and draws a client's vector.
  'DirectReply',
  'DirectRoute',
  'endToEndHeaders',
  'decodeToken',
  // The toy store gives its invalidation source an address, and plots its load test.
  'announcedHost',
  'ChartPanel',
  'LineChart',
  'Timeline',
  'TimelineSeries',
  // All four parse text that may not be JSON.
  'jsonOrUndefined',
]);

/** An example system imports no further `@internal` name, because a user could not rely on it. */
export const internalImportsRule: LintRule = {
  name: 'internal',
  *check(tree) {
    const { name: packageName, exports } = tree.manifest;
    const entryFiles = new Map(
      Object.entries(exports).map(([entry, file]) => [path.posix.join(packageName, entry), file]),
    );

    for (const { path: file, text } of tree.files.values()) {
      const isSystemSource = exampleSystemNameOf(file) !== undefined && /\.tsx?$/.test(file);
      if (!isSystemSource || isTestFile(file)) continue;

      for (const { name, specifier, offset } of namedBindingsOf(text)) {
        const entryFile = entryFiles.get(specifier);
        if (entryFile === undefined || toleratedNames.has(name)) continue;
        if (!isInternalExport(tree, path.posix.normalize(entryFile), name)) continue;
        yield {
          file,
          line: lineNumberAtOffset(text, offset),
          sentence: `${name} of ${specifier} is internal. Use what the manual offers to users.`,
        };
      }
    }
  },
};
