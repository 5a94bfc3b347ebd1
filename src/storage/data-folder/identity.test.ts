import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { ensureDataIdentity } from './identity.ts';

it('replaces an empty identity once, as one that the data has inherited', () => {
  const dataDir = createFolderWith({ '.identity': '', 'orders.sqlite': 'data' });
  const home = { dataFolder: join(dataDir, 'unused'), dataDir };
  const read = () => JSON.parse(readFileSync(join(dataDir, '.identity'), 'utf8'));

  ensureDataIdentity(home);
  const healed = read();
  ensureDataIdentity(home);

  expect(healed).toEqual({ id: expect.any(String), isInherited: true });
  expect(read()).toEqual(healed);
  expect(readdirSync(dataDir).filter((name) => name.startsWith('.identity'))).toEqual(['.identity']);
});
