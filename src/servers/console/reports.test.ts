import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listDrillReports } from './reports.ts';

it('lists drill reports latest first, and ignores other files', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-reports-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const texts = {
    'kvs-kill.json': '{"drill":"kill","startedAt":"2026-01-01T00:00:00Z"}',
    'kvs-pause.json': '{"drill":"pause","startedAt":"2026-01-02T00:00:00Z"}',
    'foreign.json': '{}',
    'torn.json': '{"drill":"partition","star',
    'kvs-kill.html': '<p>',
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(path.join(folder, name), text);
  expect(listDrillReports(folder).map(({ drill }) => drill)).toEqual(['pause', 'kill']);
  expect(listDrillReports(path.join(folder, 'none'))).toEqual([]);
});
