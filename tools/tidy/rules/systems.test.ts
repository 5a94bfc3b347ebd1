import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { exampleSystemImportsRule } from './systems.ts';

describe('systems', () => {
  it('allows a system to import its own files, packages and the platform', () => {
    const text = "import 'holdfast/calls';\nimport 'zod';\nimport 'node:os';\nimport '../wire.ts';";
    const files = { 'package.json': testPackageJson('calls'), 'systems/echo/service-a/main.ts': text };
    expect(lintFindingsForFiles(exampleSystemImportsRule, files)).toEqual([]);
  });

  it('reports a system that imports another system, the CLI or the tools', () => {
    const files = {
      'package.json': testPackageJson('cli'),
      'systems/echo/a.ts': "import '../kvs/a.ts';\nimport 'holdfast/cli';\nimport '../../tools/a.ts';",
    };
    expect(lintFindingsForFiles(exampleSystemImportsRule, files)).toEqual([
      'systems/echo/a.ts:1 systems: A system imports its own files and the platform, not systems/kvs/a.ts.',
      'systems/echo/a.ts:2 systems: The cli loads systems; a system does not import the cli.',
      'systems/echo/a.ts:3 systems: A system imports its own files and the platform, not tools/a.ts.',
    ]);
  });
});
