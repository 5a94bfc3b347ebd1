import { execFileSync } from 'node:child_process';
import { chownSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { openTestDatabaseWithMigrations, removeAfterTest, selectRows } from '../testing/open.ts';
import { newPostgres, PostgresCluster, startPgBouncer } from '../testing/postgres/index.ts';

it('the tables are in the schema that the URL names, which is created if necessary', async () => {
  const { url } = (await removeAfterTest(newPostgres())).place;
  const list = ['CREATE TABLE notes (body {json})'];
  for (const schema of ['public', 'Staging']) {
    const db = await openTestDatabaseWithMigrations(
      { url: `${url}?schema=${schema}&pool_timeout=1` },
      list,
    );
    await db.insertInto('notes').values({ body: schema }).execute();
    expect(await selectRows(db, `SELECT * FROM "${schema}".notes`)).toEqual([{ body: schema }]);
    const warnings = [
      'pool_timeout is not supported',
      schema === 'public' ? [] : 'a second, empty set',
    ].flat();
    expect(db.warnings).toEqual(warnings.map((text) => expect.stringContaining(text)));
  }
});

it('tenants keep their schemas behind a pooler that gives them one session', async () => {
  const direct = (await removeAfterTest(newPostgres())).place.url;
  const settings = ['pool_mode = transaction', 'default_pool_size = 1'];
  const { url } = (await removeAfterTest(startPgBouncer(direct, settings))).place;

  const tenants = new Map();
  for (const schema of ['public', 'acme', 'bolt']) {
    const list = ['CREATE TABLE notes (owner TEXT)'];
    tenants.set(schema, await openTestDatabaseWithMigrations({ url: `${url}?schema=${schema}` }, list));
  }
  for (const [owner, db] of tenants) {
    await db.insertInto('notes').values({ owner }).execute();
    await db.exclusively((tx) => tx.insertInto('notes').values({ owner }).execute());
    await selectRows(db, 'CREATE VIEW seen AS SELECT * FROM notes');
  }

  for (const [owner, db] of tenants) {
    const reads = [db, db.replica()].map((each) => selectRows(each, 'SELECT * FROM seen'));
    reads.push(db.connection().execute((one) => selectRows(one, 'SELECT * FROM notes')));
    expect((await Promise.all(reads)).flat()).toEqual(Array(6).fill({ owner }));
  }
});

it('builds an index concurrently in the schema that the URL names', async () => {
  const { url } = (await removeAfterTest(newPostgres())).place;
  const db = await openTestDatabaseWithMigrations({ url: `${url}?schema=shop&connection_limit=1` }, [
    'CREATE TABLE notes (owner TEXT)',
    { up: 'CREATE INDEX CONCURRENTLY by_owner ON notes (owner)', transaction: false },
  ]);
  await selectRows(db, 'VACUUM notes');
  await selectRows(db, 'RESET ALL');

  const select = "SELECT current_schema(), schemaname FROM pg_indexes WHERE indexname = 'by_owner'";
  expect(await selectRows(db, select)).toEqual([{ current_schema: 'shop', schemaname: 'shop' }]);
});

it.each([
  ['', {}, 10],
  ['', { poolSize: 3 }, 3],
  ['?connection_limit=2', { poolSize: 3 }, 2],
])('the URL %j with the options %j pools %i connections', async (query, options, size) => {
  const { url } = (await removeAfterTest(newPostgres())).place;
  const db = await openTestDatabaseWithMigrations({ url: url + query }, [], options);
  await Promise.all(Array.from({ length: 12 }, () => selectRows(db, 'SELECT pg_sleep(0.02)')));
  const select = `SELECT count(*) FROM pg_stat_activity
    WHERE datname = current_database() AND backend_type = 'client backend'`;
  expect(await selectRows(db, select)).toEqual([{ count: size + 1 }]);
});

/** Restarts the server with a new certificate and these rules, and returns the certificate's file. */
async function enableTls(primary, rules) {
  const [key, certificate] = ['server.key', 'server.crt'].map((name) => join(primary.folder, name));
  const request = 'req -x509 -nodes -subj /CN=provider -newkey ec -pkeyopt ec_paramgen_curve:P-256'.split(
    ' ',
  );
  execFileSync('openssl', [...request, '-keyout', key, '-out', certificate], { stdio: 'ignore' });
  const { uid, gid } = statSync(primary.folder);
  chownSync(key, uid, gid);
  await primary.ask('ALTER SYSTEM SET ssl = on');
  writeFileSync(join(primary.folder, 'pg_hba.conf'), rules);
  await primary.stop();
  await primary.start();
  return certificate;
}

it('TLS is used where it is demanded, and a failed verification says what to add', async () => {
  const { primary } = await removeAfterTest(PostgresCluster.start({ replicas: 0 }));
  const open = (query) => openTestDatabaseWithMigrations({ url: `${primary.url}?${query}` }, []);
  await expect(open('sslmode=require')).rejects.toThrow('set sslmode=disable');
  expect(await selectRows(await open('sslmode=prefer'), 'SHOW ssl')).toEqual([{ ssl: 'off' }]);
  const certificate = await enableTls(primary, 'hostssl all all 127.0.0.1/32 trust\n');

  for (const mode of ['prefer', 'require', 'verify-full']) {
    await expect(open(`sslmode=${mode}`)).rejects.toThrow(/sslrootcert=.*sslmode=no-verify/);
  }
  await expect(open('sslmode=disable')).rejects.toThrow('no encryption');
  await expect(open(`sslrootcert=${certificate}`)).rejects.toThrow('sslmode=verify-ca&uselibpqcompat=true');
  for (const query of [
    '',
    'sslmode=no-verify',
    `sslrootcert=${certificate}&sslmode=verify-ca&uselibpqcompat=true`,
  ]) {
    const select = 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()';
    expect(await selectRows(await open(query), select)).toEqual([{ ssl: true }]);
  }
});

it('TLS is preferred without sslmode, and channel_binding=require is enforced', async () => {
  const { primary } = await removeAfterTest(PostgresCluster.start({ replicas: 0 }));
  const methods = { bound: 'scram-sha-256', clear: 'password', trusted: 'trust', plain: 'trust' };
  for (const user of Object.keys(methods))
    await primary.ask(`CREATE ROLE ${user} SUPERUSER LOGIN PASSWORD 'secret'`);
  const rules = Object.entries(methods).map(
    ([user, method]) => `host all ${user} 127.0.0.1/32 ${method}\n`,
  );
  await enableTls(primary, `hostssl all plain all reject\n${rules.join('')}host all all all trust\n`);

  async function isEncrypted(user, query = '') {
    const url = `${primary.url}?user=${user}&password=secret&schema=${user}&${query}`;
    const db = await openTestDatabaseWithMigrations({ url }, []);
    return (await selectRows(db, 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()'))[0].ssl;
  }

  expect([await isEncrypted('clear'), await isEncrypted('plain')]).toEqual([true, false]);
  expect(await isEncrypted('bound', 'channel_binding=require')).toBe(true);
  for (const [user, more] of [
    ['clear', ''],
    ['trusted', ''],
    ['bound', '&sslmode=disable'],
  ]) {
    await expect(isEncrypted(user, `channel_binding=require${more}`)).rejects.toThrow('SCRAM-SHA-256-PLUS');
  }

  vi.stubEnv('PGCHANNELBINDING', 'require');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await isEncrypted('bound')).toBe(true);
  await expect(isEncrypted('clear')).rejects.toThrow('SCRAM-SHA-256-PLUS');
  expect(await isEncrypted('clear', 'channel_binding=prefer')).toBe(true);
});
