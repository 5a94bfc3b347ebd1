import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { parsePostgresUrlSettings } from '../postgres/url.ts';
import { libpqTargetOf } from './client-program.ts';

function targetOf(url) {
  const target = libpqTargetOf(parsePostgresUrlSettings(url), createFolderWith({}));
  return { ...Object.fromEntries(new URL(target.url).searchParams), secret: target.password };
}

it.each([
  'postgres://ada:p%40ss@db:6543/shop?schema=a&connection_limit=2',
  'postgres://db:6543/shop?user=ada&password=p%40ss',
])('passes on only what libpq knows of %s, and the password apart', (url) => {
  const place = { host: 'db', port: '6543', user: 'ada', dbname: 'shop' };
  expect(targetOf(url)).toEqual({
    ...place,
    sslmode: 'prefer',
    channel_binding: 'disable',
    secret: 'p@ss',
  });
});

it.each([
  ['sslmode=disable', 'disable'],
  ['sslmode=no-verify', 'require'],
  ['sslmode=require&uselibpqcompat=true', 'require'],
  ['channel_binding=require', 'require'],
  ['sslmode=require', 'verify-full'],
  ['sslmode=prefer', 'verify-full'],
  ['ssl=true', 'verify-full'],
])('protects the connection for %s as a service does', (parameters, mode) => {
  const { sslmode, sslrootcert } = targetOf(`postgres://ada@db/shop?${parameters}`);

  expect(sslmode).toBe(mode);
  if (mode === 'verify-full') expect(readFileSync(sslrootcert, 'utf8')).toContain('BEGIN CERTIFICATE');
  else expect(sslrootcert).toBeUndefined();
});
