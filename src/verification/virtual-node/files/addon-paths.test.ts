import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withScratchPaths } from './addon-paths.ts';
import { FileSystemOverlay } from './overlay.ts';

it('leads an addon to the files and folders that the program made, and changes no other argument', () => {
  const workingFolder = mkdtempSync(join(tmpdir(), 'holdfast-addon-'));
  onTestFinished(() => rmSync(workingFolder, { recursive: true }));
  const machine = { workingFolder, scratchFolder: join(workingFolder, 'scratch') };
  const overlay = new FileSystemOverlay(machine.scratchFolder);
  const upload = overlay.toWrite(join(workingFolder, 'upload'));
  const thumbnails = overlay.toWrite(join(workingFolder, 'thumbnails'));
  writeFileSync(upload, '');
  mkdirSync(thumbnails);

  const options = { layers: [{ input: { file: './upload' } }], output: 'thumbnails/new.png' };
  const others = { texts: ['upload', 'image/png', './new.png', workingFolder, '/\0'], ratio: Number.NaN };
  const args = withScratchPaths([join(workingFolder, 'upload'), options, others], machine);

  expect(args[0]).toBe(upload);
  expect(args[1]).toEqual({ layers: [{ input: { file: upload } }], output: join(thumbnails, 'new.png') });
  expect(args[2]).toBe(others);
  expect(options.output).toBe('thumbnails/new.png');
});
