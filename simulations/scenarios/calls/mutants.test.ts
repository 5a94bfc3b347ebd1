import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadMutatedUpstreamDriver } from './load-mutant.ts';
import { type UpstreamCallMutant, upstreamCallMutants } from './mutants.ts';
import { callInvariants } from './rules.ts';

const [some] = upstreamCallMutants as [UpstreamCallMutant, ...UpstreamCallMutant[]];

function leftOver(name: string): readonly string[] {
  const folder = path.resolve(import.meta.dirname, '..', '..', '..', '.holdfast', 'mutants');
  return existsSync(folder) ? readdirSync(folder).filter((entry) => entry.startsWith(`${name}-`)) : [];
}

describe('mutants', () => {
  it('mutants cover every rule and have unique names', () => {
    expect(new Set(upstreamCallMutants.map(({ rule }) => rule))).toEqual(
      new Set(Object.keys(callInvariants)),
    );
    expect(new Set(upstreamCallMutants.map(({ name }) => name)).size).toBe(upstreamCallMutants.length);
  });

  it('mutants load from a modified copy that is then deleted', () => {
    const mutant = { ...some, name: 'test-loads', from: 'Finagle', to: 'another library' };
    expect(loadMutatedUpstreamDriver(mutant).name).toBe('UpstreamDriver');
    expect(loadMutatedUpstreamDriver(mutant)).not.toBe(loadMutatedUpstreamDriver(mutant));
    expect(leftOver('test-loads')).toEqual([]);
  });

  it.each([
    ['is not in the source', 'no such text'],
    ['occurs more than once', 'nowMs'],
  ])('mutants fail to load when the text to replace %s', (_, from) => {
    expect(() => loadMutatedUpstreamDriver({ ...some, name: 'test-refuses', from })).toThrow(
      /changes a text that occurs \d+ times/,
    );
    expect(leftOver('test-refuses')).toEqual([]);
  });
});
