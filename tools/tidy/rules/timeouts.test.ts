import { describe, expect, it } from 'vitest';
import { lintFindingsForFiles } from '../small-tree.ts';
import { testTimeoutsRule } from './timeouts.ts';

const findingsFor = (code, file = 'src/a.test.ts') =>
  lintFindingsForFiles(testTimeoutsRule, { [file]: `import { it } from 'vitest';\n${code}` });

describe('timeouts', () => {
  it.each([
    ["it('a', () => {}, 179_999);", 180_000],
    ["it.each([1])('a', { timeout: 2 * 30_000 }, body);", 180_000],
    ["const slowly = { timeout: 5_000 }; describe('a', slowly, () => {});", 180_000],
    ["it('a', body, importedMs);", 180_000],
    ["describe('a', { 'timeout': 5_000 }, body);", 180_000],
    ['beforeAll(start, 60_000);', 180_000],
    ['it.beforeEach(start, 60_000);', 180_000],
    ['aroundEach(wrap, 60_000);', 180_000],
    ['vi.setConfig({ testTimeout: 240_000, hookTimeout: 90_000 });', 180_000],
    ['const timeout = 15_000; await expect.poll(read, { timeout }).toBe(1);', 60_000],
    ['await expect.poll(read, { ...imported, interval: 5 }).toBe(1);', 60_000],
    ['await vi.waitFor(check);', 60_000],
    ['await vi.waitUntil(check, 10_000);', 60_000],
  ])('reports %s', (code, minimumMs) => {
    expect(findingsFor(code)).toEqual([
      expect.stringContaining(`:2 timeouts: This timeout is not known to be at least ${minimumMs} ms`),
    ]);
  });

  it.each([
    "it('a', () => {});",
    "it('a', () => {}, 4 * 60_000);",
    "describe('a', { concurrent: true }, () => {});",
    'await expect.poll(read, { interval: 5 }).toBe(1);',
    'const patience = { timeout: 60_000 }; await vi.waitFor(check, patience);',
    'spawn(program, { timeout: 100 });',
  ])('accepts %s', (code) => {
    expect(findingsFor(code)).toEqual([]);
  });

  it('accepts a short timeout only directly below the promise that it holds', () => {
    const poll = 'await expect.poll(read, { timeout: 6_000 }).toBe(1);';
    const code = ['// Promise: a dead replica leaves the views within 6 s.', poll, poll].join('\n');
    expect(findingsFor(code)).toEqual([expect.stringContaining('src/a.test.ts:4 ')]);
  });

  it('checks shared suites, but not soaks', () => {
    const code = "it('a', () => {}, 1_000);";
    expect(findingsFor(code, 'src/testing/acceptance.ts')).toHaveLength(1);
    expect(findingsFor(code, 'src/a.soak.ts')).toEqual([]);
  });
});
