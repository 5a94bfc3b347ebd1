import { execSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { ownBinFile, ownCommand } from '../own-command.ts';
import { commandsForInstalling } from '../package-commands.ts';
import { TestFolder } from '../testing/harness.ts';

it('names npx holdfast only where that is this project', () => {
  const installed = createFolderWith({
    'node_modules/holdfast/src/cli/bin.mjs': '',
    'app/package.json': '',
  });
  const unrelated = createFolderWith({ 'node_modules/holdfast/index.js': '' });
  expect(ownCommand({}, join(installed, 'app'))).toBe('npx holdfast');
  expect(ownCommand({}, import.meta.dirname)).toBe('npx holdfast');
  expect(ownCommand({}, unrelated)).toMatch(/^node .*bin\.mjs/);
  expect(ownCommand({ npm_config_package: '../my files/h.tgz' }, unrelated)).toBe(
    "npx --package '../my files/h.tgz' holdfast",
  );

  symlinkSync(ownBinFile, join(unrelated, 'holdfast'));
  expect(ownCommand({ PATH: unrelated }, unrelated)).toBe('holdfast');
});

it.each([
  ['a lock file', { 'pnpm-lock.yaml': '' }],
  ['packageManager', { 'package.json': '{ "packageManager": "pnpm@12.0.0" }', 'package-lock.json': '' }],
  ['devEngines', { 'package.json': '{ "devEngines": { "packageManager": [{ "name": "pnpm" }] } }' }],
])('names pnpm in a project that has it by %s, unless npm started Holdfast', (_, files) => {
  const root = createFolderWith({
    ...files,
    'node_modules/holdfast/src/cli/bin.mjs': '',
    'app/package.json': '{}',
    'apart/package-lock.json': '',
  });
  const app = join(root, 'app');
  const apart = join(root, 'apart');
  const byNpm = { npm_config_user_agent: 'npm/11.0.0 node/v26.2.0' };
  const byPnpm = { npm_config_user_agent: 'pnpm/12.0.0 npm/? node/?' };

  expect(ownCommand({}, app)).toBe('pnpm holdfast');
  expect(ownCommand(byNpm, app)).toBe('npx holdfast');
  expect(commandsForInstalling(app, byNpm).add).toBe('pnpm add');
  expect(ownCommand({}, apart)).toBe('npx holdfast');
  expect(ownCommand(byPnpm, apart)).toBe('pnpm holdfast');
});

it('prints a command that works in a folder without Holdfast', async () => {
  const folder = new TestFolder();
  onTestFinished(() => folder.close());
  const cli = folder.start(['ps', '--wrong'], { HOLDFAST_STARTED_AS: '' });
  await cli.exit;

  const [, command] = /See: (node .*)/.exec(cli.err);
  expect(execSync(command, { cwd: folder.path, encoding: 'utf8' })).toContain('Usage: holdfast ps');
});

it('words the commands in the log of serve as it was started', async () => {
  const folder = new TestFolder("export default { services: { app: { module: './app.ts' } } };");
  onTestFinished(() => folder.close());
  folder.write(
    'app.ts',
    `import { defineService } from '${import.meta.resolve('holdfast')}';
    import { HoldfastError } from '${import.meta.resolve('holdfast/std')}';
    export default defineService({ name: 'app', http() {
      throw new HoldfastError('failed_precondition', 'Run npx holdfast db copy');
    } });`,
  );

  const { out } = await folder
    .start(['serve'], { PORT: '0', HOLDFAST_STARTED_AS: 'pnpm holdfast' })
    .result();
  expect(out).toContain('Run pnpm holdfast db copy');
});
