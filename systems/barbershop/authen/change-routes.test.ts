import { openDatabase } from 'holdfast/database';
import { nodeHost } from 'holdfast/host/node';
import { startUnderTest } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import { expect, it } from 'vitest';
import { addUserChangeFeedRoutes } from './change-routes.ts';
import { UserChangeFeed } from './changes.ts';
import { migrations } from './schema.ts';

it('a draining instance returns 503 to change feed subscribers without logging an error', async () => {
  const host = nodeHost({ faultsAllowed: false });
  const { clock } = host;
  const database = await openDatabase(
    { file: ':memory:' },
    { host, schema: { owner: 'authen', migrations } },
  );
  let drain: (() => void) | undefined;
  const authen = await startUnderTest({
    http(app, { requireCaller }) {
      const onDrain = (end: () => void): void => {
        drain = end;
      };
      addUserChangeFeedRoutes(
        app,
        { changes: new UserChangeFeed(database, clock) },
        { requireCaller, onDrain },
      );
    },
  });
  try {
    must(drain, 'what the routes end')();
    expect((await fetch(authen.url('/_holdfast/changes?after=0'))).status).toBe(503);
    expect(authen.logged.filter((line) => line.includes('ERROR'))).toEqual([]);
  } finally {
    await authen.stop();
    await database.destroy();
  }
});
