import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { PrivatePostgres } from './private-postgres.ts';

it('says how to install PostgreSQL if its programs are missing', async () => {
  const { existsSync } = fs;
  const hiding = vi.spyOn(fs, 'existsSync');
  hiding.mockImplementation((path) => !String(path).endsWith('initdb') && existsSync(path));
  syncBuiltinESMExports();
  onTestFinished(() => {
    hiding.mockRestore();
    syncBuiltinESMExports();
  });

  await expect(PrivatePostgres.start()).rejects.toThrow('sudo apt-get install postgresql');
});
