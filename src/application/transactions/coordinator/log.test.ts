import { expect, it, onTestFinished, vi } from 'vitest';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import { openDatabase } from '../../../storage/database/index.ts';
import { TransactionLog } from './log.ts';

it("reports another instance's decision only once the database has made it durable", async () => {
  const host = steadyHost();
  const database = await openDatabase({ file: ':memory:' }, { host });
  onTestFinished(() => database.destroy());
  const log = await TransactionLog.open({ database, host, name: 'shop' }, false);
  vi.spyOn(log.roots, 'select').mockResolvedValue([{ id: 'a', decision: 'commit' }]);

  vi.spyOn(database, 'settled').mockRejectedValue(new Error('The flush has failed.'));

  await expect(log.find(['a'])).rejects.toThrow('flush');
});
