import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';

it('lets a sleeping worker finish, although the recorded cancellation must not wait for it', async () => {
  const { failures } = await exploreProgram(
    {
      schema: 'CREATE TABLE printers (name text); CREATE TABLE prints (id serial, state text)',
      requests: [['POST /prints', { reply: { id: 1 } }], ['POST /prints/1/cancel']],
      routes: `route('POST /prints', async () => {
          await query('SELECT * FROM printers');
          return (await query("INSERT INTO prints (state) VALUES ('waiting') RETURNING id"))[0];
        });
        const move = (to, from, id) =>
          query('UPDATE prints SET state = $1 WHERE state = ANY($2) AND id = coalesce($3, id) RETURNING id',
            to, from, id);
        route('POST /prints/:id/cancel', async ({ id }) =>
          (await move('cancelled', ['waiting', 'printing'], id)).length > 0 ? {} : 409);
        setInterval(async () => {
          for (const { id } of await move('printing', ['waiting'], null)) {
            await new Promise((resolve) => setTimeout(resolve, 2000));
            await move('printed', ['printing'], id);
          }
        }, 1000);`,
    },
    { faults: [] },
  );

  expect(failures).toEqual([]);
});

it('reports a half-done row after a crash, but not the hash of a new id in that row', async () => {
  const { failures } = await exploreProgram(
    {
      schema: `CREATE TABLE files (id serial, salt uuid DEFAULT gen_random_uuid());
        CREATE TABLE copies (file_id int, digest text, state text)`,
      requests: [['POST /files', { reply: { id: 1 } }], ['POST /files/1/copy']],
      routes: `route('POST /files', async () =>
          (await query('INSERT INTO files DEFAULT VALUES RETURNING id'))[0]);
        route('POST /files/:id/copy', async ({ id }) => {
          const begun = await query(\`INSERT INTO copies SELECT id, md5(salt::text), 'begun' FROM files
            WHERE id = $1 AND id NOT IN (SELECT file_id FROM copies) RETURNING 1\`, id);
          if (begun.length === 0) return 409;
          await query("UPDATE copies SET state = 'done' WHERE file_id = $1", id);
        });`,
    },
    { faults: ['crash'] },
  );

  const crash = failures.find(({ check }) => check === 'crash');
  expect(crash.differsIn).toEqual(['copies.state']);
});
