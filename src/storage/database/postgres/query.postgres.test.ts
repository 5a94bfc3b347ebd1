import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { serverUrl } from '../testing/postgres/local.ts';
import { SingleStatementPgQuery } from './query.ts';

async function send(sql, preamble, epilogue) {
  const client = new pg.Client(`${serverUrl}/postgres`);
  await client.connect();
  onTestFinished(() => client.end());

  const query = new SingleStatementPgQuery({ sql, parameters: [] }, preamble);
  query.epilogue = epilogue;
  await new Promise((resolve, reject) =>
    client.query(query, (error) => (error ? reject(error) : resolve())),
  );
  return query.received;
}

it('keeps the rows of the commands around a statement out of its result', async () => {
  const preamble = { commands: ["SELECT 'before'"], completed: 0 };

  expect(await send("SELECT 'own' AS text", preamble, ["SELECT 'after'"])).toEqual([{ text: 'own' }]);
  expect(preamble.value).toBeUndefined();
});

it('takes the value of only the command that is asked for it', async () => {
  const commands = ["SELECT 'setting'", "SELECT 'id'", "SELECT 'lock'"];
  const preamble = { commands, completed: 0, selectsValueAt: 1 };

  expect(await send('SELECT WHERE false', preamble, ["SELECT 'after'"])).toEqual([]);
  expect(preamble.value).toBe('id');
});
