import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { resolveTopology } from '../../operations/topology/index.ts';
import {
  composeBuildConfigOf,
  dockerImageBuildFiles,
  dockerImageWarnings,
  isDockerBuildFileReplaceable,
} from './image.ts';

const home = fileURLToPath(new URL('../../../templates', import.meta.url));
const topologyOf = (command) => resolveTopology({ services: { legacy: { command, instances: 2 } } });

it.each(['python3 app.py', 'cd api && MODE=a exec python3 app.py'])(
  'warns once that the image cannot run %s',
  (command) => {
    expect(dockerImageWarnings(home, topologyOf(command))).toEqual([
      expect.stringMatching(/^legacy runs python3,/),
    ]);
  },
);

it.each(['node app.js', 'npm start', './bin/server'])('accepts the command %s', (command) => {
  expect(dockerImageWarnings(home, topologyOf(command))).toEqual([]);
});

it.each(['git+file:///clone', 'file:../holdfast.tgz'])('warns that a build cannot reach %s', (holdfast) => {
  const project = createFolderWith({ 'package.json': { dependencies: { holdfast } }, Dockerfile: '' });
  expect(dockerImageWarnings(project, topologyOf('node app.js'))[0]).toContain('cannot be built');
});

it.each([
  ['latest', {}],
  ['latest', { 'package.json': { packageManager: 'npm@12.0.0' } }],
  ['10.26.0', { 'package.json': { packageManager: 'pnpm@10.26.0+sha512.ab12' } }],
  ['10.1.0', { 'node_modules/.modules.yaml': 'packageManager: pnpm@10.1.0\n' }],
])('builds with the pnpm %s for %j', (version, files) => {
  const project = createFolderWith({ 'package-lock.json': {}, ...files });
  copyFileSync(join(home, 'Dockerfile'), join(project, 'Dockerfile'));

  expect(dockerImageBuildFiles(project).get('Dockerfile')).toContain(`\nARG PNPM_VERSION=${version}\n`);
  expect(isDockerBuildFileReplaceable(project, 'Dockerfile')).toBe(version !== 'latest');
});

describe.each([
  ['pnpm', { 'pnpm-workspace.yaml': "packages:\n  - 'apps/*'\n  - ./packages/**\n  - '!apps/old'" }],
  ['npm', { 'package.json': { workspaces: ['apps/*', 'packages/*/', '!apps/old'] } }],
])('in a workspace of %s', (_, rootFiles) => {
  const workspace = (files = {}) =>
    createFolderWith({
      ...rootFiles,
      'apps/api/package.json': { dependencies: { '@shop/mail': '*', holdfast: 'file:../../holdfast.tgz' } },
      'apps/old/package.json': {},
      'packages/mail/package.json': { name: '@shop/mail' },
      ...files,
    });

  it('builds from the root', () => {
    const project = join(workspace(), 'apps/api');
    for (const [name, text] of dockerImageBuildFiles(project)) writeFileSync(join(project, name), text);

    expect([...dockerImageBuildFiles(project).keys()]).toEqual(['Dockerfile', 'Dockerfile.dockerignore']);
    expect(dockerImageBuildFiles(project).get('Dockerfile')).toContain('ARG PROJECT="apps/api"');
    expect(composeBuildConfigOf(project)).toEqual({ context: '../..', dockerfile: 'apps/api/Dockerfile' });
    expect(dockerImageWarnings(project, topologyOf('node app.js'))).toEqual([]);
  });

  it('builds a project that the workspace excludes from its own folder', () => {
    expect(composeBuildConfigOf(join(workspace(), 'apps/old'))).toBe('.');
  });

  it("replaces the Dockerfile of `init`, and warns about one of the user's own", () => {
    const project = join(workspace(), 'apps/api');
    copyFileSync(join(home, 'Dockerfile'), join(project, 'Dockerfile'));
    expect(isDockerBuildFileReplaceable(project, 'Dockerfile')).toBe(true);

    writeFileSync(join(project, 'Dockerfile'), 'FROM node');
    expect(isDockerBuildFileReplaceable(project, 'Dockerfile')).toBe(false);
    expect(composeBuildConfigOf(project)).toBe('.');
    expect(dockerImageWarnings(project, topologyOf('node app.js'))[0]).toContain(
      "without the workspace's packages",
    );
  });

  it('warns that the image lacks the package which a tsconfig extends', () => {
    const root = workspace({
      'apps/api/Dockerfile': 'ARG PROJECT',
      'packages/mail/tsconfig.json': { extends: ['../base.json', '@shop/tsconfig/node.json'] },
    });
    expect(dockerImageWarnings(join(root, 'apps/api'), topologyOf('node app.js'))).toEqual([
      expect.stringContaining('extends @shop/tsconfig, which the image will lack'),
    ]);
  });
});
