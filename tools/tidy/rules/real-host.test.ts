import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { realHostImportRule } from './real-host.ts';

describe('real-host', () => {
  it('allows the Node host in mains, the CLI, tools, benchmarks, simulations and tests', () => {
    const text = "import { nodeHost } from 'holdfast/host/node';";
    const places = ['systems/echo/service-a/main.ts', 'src/cli/up.ts', 'tools/a.ts', 'bench/a.ts'];
    places.push('simulations/a.ts', 'src/network/calls/a.test.ts', 'systems/echo/echo.test.ts');
    const files = Object.fromEntries(places.map((place) => [place, text]));
    expect(
      lintFindingsForFiles(realHostImportRule, {
        'package.json': testPackageJson('foundation/host/node'),
        ...files,
      }),
    ).toEqual([]);
  });

  it('reports an import of the Node host anywhere else', () => {
    const files = {
      'package.json': testPackageJson('foundation/host/node'),
      'src/foundation/host/index.ts': "export * from './node/index.ts';",
      'systems/echo/service.ts': "import { nodeHost } from 'holdfast/host/node';",
    };
    expect(
      lintFindingsForFiles(realHostImportRule, files).map((finding) => finding.split(': ')[0]),
    ).toEqual(['src/foundation/host/index.ts:1 real-host', 'systems/echo/service.ts:1 real-host']);
  });
});
