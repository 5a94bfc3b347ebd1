import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { deleteSavedCausalToken, readSavedCausalToken, saveCausalToken } from './token-file.ts';

let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'holdfast-kvs-token-'));
  file = path.join(folder, 'kvs-token');
});

afterEach(() => rmSync(folder, { recursive: true }));

it('stores, reads and deletes the token, creating its folder', () => {
  const inner = path.join(folder, 'a/b');
  expect(readSavedCausalToken(inner)).toBe('');
  saveCausalToken(inner, 'one');
  expect(readSavedCausalToken(inner)).toBe('one');
  deleteSavedCausalToken(inner);
  expect(readSavedCausalToken(inner)).toBe('');
});

it('replaces the token file atomically and preserves its mode', () => {
  saveCausalToken(folder, 'one');
  for (const mode of [0o600, 0o666]) {
    chmodSync(file, mode);
    const before = path.join(folder, 'before');
    linkSync(file, before);
    saveCausalToken(folder, 'two');
    expect(readFileSync(before, 'utf8')).toBe('one\n');
    expect(statSync(file).mode & 0o777).toBe(mode);
    expect(readdirSync(folder).toSorted()).toEqual(['before', 'kvs-token']);
    rmSync(before);
    saveCausalToken(folder, 'one');
  }
});

it('leaves no temporary file when replacing the token file fails', () => {
  mkdirSync(path.join(file, 'in the way'), { recursive: true });
  expect(() => saveCausalToken(folder, 'one')).toThrow();
  expect(readdirSync(folder)).toEqual(['kvs-token']);
});
