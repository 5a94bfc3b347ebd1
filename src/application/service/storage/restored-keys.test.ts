import { expect, it } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { Tokens } from '../../../network/identity/index.ts';
import { openDatabase } from '../../../storage/database/index.ts';

it('rejects the tokens from before a restore, and keeps later ones through restarts', async () => {
  const host = nodeHost({ faultsAllowed: false });
  await using database = await openDatabase({ file: ':memory:' }, { host });
  const start = async (restoreId) => {
    const tokens = await Tokens.open({ name: 'accounts', host, log: console, database, restoreId });
    tokens.close();
    return tokens;
  };

  const before = await (await start(undefined)).issue('2');
  const after = await (await start('first')).issue('2');
  const restarted = await start('first');
  expect(await restarted.verify(before)).toBeUndefined();
  expect(await restarted.verify(after)).toMatchObject({ id: '2' });
  expect(await (await start('second')).verify(after)).toBeUndefined();
});
