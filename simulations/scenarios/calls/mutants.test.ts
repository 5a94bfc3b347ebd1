import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadUpstreamDriver } from './load-mutant.ts';
import { type Mutant, mutants } from './mutants.ts';
import { rules } from './rules.ts';

const [some] = mutants as [Mutant, ...Mutant[]];

function leftOver(name: string): readonly string[] {
  const folder = path.resolve(import.meta.dirname, '..', '..', '..', '.holdfast', 'mutants');
  return existsSync(folder) ? readdirSync(folder).filter((entry) => entry.startsWith(`${name}-`)) : [];
}

describe('mutants', () => {
  it('mutants cover every rule and have unique names', () => {
    expect(new Set(mutants.map(({ rule }) => rule))).toEqual(new Set(Object.keys(rules)));
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  });

  it('mutants load from a modified copy that is then deleted', () => {
    const mutant = { ...some, name: 'test-loads', from: 'Finagle', to: 'another library' };
    expect(loadUpstreamDriver(mutant).name).toBe('UpstreamDriver');
    expect(loadUpstreamDriver(mutant)).not.toBe(loadUpstreamDriver(mutant));
    expect(leftOver('test-loads')).toEqual([]);
  });

  it.each([
    ['is not in the source', 'no such text'],
    ['occurs more than once', 'nowMs'],
  ])('mutants fail to load when the text to replace %s', (_, from) => {
    expect(() => loadUpstreamDriver({ ...some, name: 'test-refuses', from })).toThrow(
      /changes a text that occurs \d+ times/,
    );
    expect(leftOver('test-refuses')).toEqual([]);
  });
});
