import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { TestFolder, untilExited, watchTimeoutMs } from '../../testing/harness.ts';
import { checkReloadsLoseNoOrder, startWatchedShop } from '../testing/watched-shop.ts';

it('refuses and loses no order on SQLite, and leaves no process', () => checkReloadsLoseNoOrder());

it('applies an SQL file only with a save of its own service, and refreshes the table types', async () => {
  const { folder, cli, send, save, read } = await startWatchedShop();
  folder.write('orders.tables.ts', '// Written by `holdfast db types`.\n');

  await save('sql/002_notes.sql', 'CREATE TABLE notes (id TEXT);', 'apply it by saving orders.ts');
  await save('payments.ts', `${read('payments.ts')}\n`, 'The reload waits for sql/002_notes.sql');
  expect(await send('/orders')).toEqual([]);

  folder.write('sql/002_notes.sql', 'CREATE TABLE notes (id TEXT); CREATE TABLE tags (id TEXT);');
  await save('orders.ts', `${read('orders.ts')}\n`);
  await cli.sees(/orders\.tables\.ts has the new table types/, watchTimeoutMs);
  expect(read('orders.tables.ts')).toContain('tags');
});

it('outlasts work that never ends, code that hangs or cannot start, and a crash', async () => {
  const { cli, send, save, read, pids } = await startWatchedShop();
  const payments = read('payments.ts');

  const hanging = send('/hang').catch((error) => error.code);
  await cli.sees(/hanging/);
  await save('payments.ts', `${payments} console.log('looping'); for (;;);`, 'looping');
  await save('payments.ts', payments.replace("NULL)'", "NULL)', 'NO SQL'"), 'Requests wait until');
  expect(await hanging).toBe('ECONNRESET');
  expect(cli.out).toContain('Work in flight was cut off.');

  const waiting = send('/orders', { id: 'waited' });
  await save('payments.ts', payments);
  expect(await waiting).toBe('one');

  process.kill(Number([...cli.out.matchAll(/loaded in (\d+)/g)].at(-1)[1]), 'SIGKILL');
  await cli.sees(/starting it again/);
  expect(await send('/orders')).toEqual(['waited']);

  cli.child.kill('SIGKILL');
  await untilExited(pids(), watchTimeoutMs);
});

it('leaves no connection open that a reload could close, and says that it ignores DATA_DIR', async () => {
  const { folder, cli, url } = await startWatchedShop(undefined, { DATA_DIR: 'elsewhere' });

  for (const path of ['/orders', '/nothing', '/ready']) {
    const response = await fetch(`${url}${path}`);
    expect(response.headers.get('connection')).toBe('close');
  }
  expect(cli.out).toContain('DATA_DIR is ignored');
  expect(existsSync(join(folder.path, 'elsewhere'))).toBe(false);
});

it('names a service that serve cannot run, and the command that can', async () => {
  const folder = new TestFolder("export default { services: { legacy: { command: 'node old.js' } } };");
  onTestFinished(() => folder.close());

  const { code, err } = await folder.run('serve', '--watch');
  expect(err).toMatch(/legacy is a command: .* holdfast up/);
  expect(code).toBe(1);
});
