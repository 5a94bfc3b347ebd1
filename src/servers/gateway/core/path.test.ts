import { describe, expect, it } from 'vitest';
import { findUrlPathEndIndex, normalisePath } from './path.ts';

describe('endOfPath', () => {
  it.each(['/', '/a', '/a/', '/a/b.c/d', '/.', '/a?x=//%00\\..'])('classifies %s in one scan', (target) => {
    const end = findUrlPathEndIndex(target);
    if (target === '/.') expect(end).toBeLessThan(0);
    else expect(target.slice(0, end)).toBe(target.split('?')[0]);
  });

  it.each(['/%61', '/a//b', '/a/./b', '/a/.well-known', '/a\\b', '/a;b', '/a\0', '*', '', 'a/b'])(
    'flags %j as needing normalisation',
    (target) => {
      expect(~findUrlPathEndIndex(`${target}?x`)).toBe(target.length);
    },
  );
});

describe('normalisePath', () => {
  it.each([
    ['/%61dmin/%7Euser%2d%5f', '/admin/~user-_'],
    ['/a/./b', '/a/b'],
    ['/a/../b', '/b'],
    ['/a/b/..', '/a/'],
    ['/a/.', '/a/'],
    ['/.well-known/x', '/.well-known/x'],
    ['/a/...', '/a/...'],
    ['/a%20b/%2F/%2561', '/a%20b/%2F/%2561'],
    ['/a%5cb;x=..', '/a%5cb;x=..'],
  ])('normalises %s to %s', (path, plain) => {
    expect(normalisePath(path)).toBe(plain);
    expect(normalisePath(plain)).toBe(plain);
  });

  it.each([
    ['/a/%2e%2E/b', 'hidden'],
    ['/a/.%2e/b', 'hidden'],
    ['/%2e', 'hidden'],
    ['/a/..%2fb', 'hidden'],
    ['/a/x%5C..', 'hidden'],
    ['/a/..;x/b', 'hidden'],
    ['/a/..%3b/b', 'hidden'],
    ['/..', 'above its root'],
    ['/a/../../b', 'above its root'],
    ['//a', 'two slashes'],
    ['/a//', 'two slashes'],
    ['/a\\b', 'backslash'],
    ['/a%00', 'control character'],
    ['/a\0', 'control character'],
    ['/a%zz', 'hexadecimal'],
    ['/a%4', 'hexadecimal'],
    ['*', 'begin with a slash'],
  ])('rejects the path %j', (path, why) => {
    expect(normalisePath(path)).toEqual({ kind: 'bad-path', message: expect.stringContaining(why) });
  });
});
