import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles, testPackageJson } from '../small-tree.ts';
import { noVerificationImportsRule } from './proof.ts';

const text = "import { simulate } from 'holdfast/simulator';";

describe('proof', () => {
  it('allows the simulator in tests, simulations, benchmarks and load generators', () => {
    const files = { 'src/network/calls/a.test.ts': text, 'simulations/a.ts': text, 'bench/a.ts': text };
    Object.assign(files, { 'systems/echo/load/a.ts': text });
    expect(
      lintFindingsForFiles(noVerificationImportsRule, {
        'package.json': testPackageJson('verification/simulator'),
        ...files,
      }),
    ).toEqual([]);
  });

  it('reports shipped code that imports the simulator, checkers or test support', () => {
    const files = {
      'package.json': testPackageJson('verification/simulator'),
      'holdfast.config.ts': text,
      'src/network/calls/a.ts': "import { check } from '../../verification/checkers/index.ts';",
      'src/verification/simulator/a.ts': "import { check } from '../checkers/index.ts';",
      'systems/echo/service.ts': text,
      'systems/echo/wire.ts': "import { startEcho } from './testing/start.ts';",
    };
    expect(lintFindingsForFiles(noVerificationImportsRule, files)).toHaveLength(5);
  });
});
