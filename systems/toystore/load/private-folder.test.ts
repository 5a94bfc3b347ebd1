import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createPrivateFolder } from './private-folder.ts';

it('deletes the stores of a run that was killed, and keeps those of a run that goes on', () => {
  const parent = mkdtempSync(join(tmpdir(), 'holdfast-load-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const ended = spawnSync(process.execPath, ['--version']).pid;
  for (const name of ['toystore', `private-stores-${ended}-abc`]) mkdirSync(join(parent, name));

  const running = [createPrivateFolder(parent), createPrivateFolder(parent)].map((each) => basename(each));

  expect(readdirSync(parent).sort()).toEqual([...running.sort(), 'toystore']);
});
