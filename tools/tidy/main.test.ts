import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { runNodeSync } from '../../src/application/service/testing/index.ts';
import { withTemporaryRepository } from './small-tree.ts';

function tidy(files: Record<string, string>): { status: number | null; stdout: string; stderr: string } {
  const main = path.join(import.meta.dirname, 'main.ts');
  return withTemporaryRepository(files, (root) => runNodeSync([main, root], { plain: true }));
}

describe('node tools/tidy/main.ts', () => {
  it('prints one summary line and exits with 0 for a clean tree', () => {
    const { status, stdout, stderr } = tidy({
      'README.md': '# Clean\n',
      'tools/a.ts': 'const a: number = 1;',
    });
    expect(stdout).toMatch(/^tidy: \d+ rules, 2 files, nothing found \(.* s\)\n$/);
    expect(stderr).toBe('');
    expect(status).toBe(0);
  });

  it('prints each finding with its location, and exits with 1', () => {
    const { status, stdout } = tidy({
      'src/foundation/std/utils.ts': '\nDate.now();',
      'ARCHITECTURE.md': '`src/foundation`',
      'src/foundation/README.md': '`std`',
    });
    expect(stdout).toMatch(
      /^src\/foundation\/std\/utils\.ts:2 pure: .*\n\S+\/utils\.ts:1 names: .*\ntidy: .* 2 found \(.* s\)\n$/,
    );
    expect(status).toBe(1);
  });
});
