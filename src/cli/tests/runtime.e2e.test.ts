import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { fetchNode, isSupportedNodeVersion, pinnedNode } from '../runtime.mjs';

it('pins the same Node as package-lock.json', () => {
  const { packages } = JSON.parse(fs.readFileSync(new URL('../../../package-lock.json', import.meta.url)));
  const locked = Object.entries(packages)
    .filter(([, { bin }]) => bin?.node !== undefined)
    .map(([name, { os, cpu, version, integrity }]) => {
      expect(version).toBe(pinnedNode.version);
      return [`${os}-${cpu}`, [path.basename(name), integrity]];
    });
  expect(pinnedNode.packages).toEqual(Object.fromEntries(locked));
});

it('supports Node 22.19 and 24 or newer', () => {
  const versions = ['20.20.2', '22.18.0', '22.19.0', '23.11.0', '24.0.0', '26.10.0'];
  expect(versions.filter(isSupportedNodeVersion)).toEqual(['22.19.0', '24.0.0', '26.10.0']);
});

it('unpacks a runtime only if it has the pinned integrity', () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast runtime '));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.mkdirSync(path.join(folder, 'package/bin'), { recursive: true });
  fs.writeFileSync(path.join(folder, 'package/package.json'), '{"name":"runtime","version":"1.0.0"}');
  fs.writeFileSync(path.join(folder, 'package/bin/node'), '#!/bin/sh\n', { mode: 0o755 });
  execFileSync('tar', ['-czf', 'runtime.tgz', 'package'], { cwd: folder });
  const archive = path.join(folder, 'runtime.tgz');
  const integrity = `sha512-${createHash('sha512').update(fs.readFileSync(archive)).digest('base64')}`;
  const target = path.join(folder, 'cache/node');

  expect(() => fetchNode(archive, 'sha512-other', target)).toThrow(
    /integrity is sha512-.*, not sha512-other/,
  );
  expect(fs.readdirSync(path.dirname(target))).toEqual([]);
  fetchNode(archive, integrity, target);
  expect(fs.readdirSync(path.dirname(target), { recursive: true })).toEqual([
    'node',
    'node/bin',
    'node/bin/node',
  ]);
});
