import { globSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { expect, it, onTestFinished } from 'vitest';
import { startTransactionsGuideExample } from '../testing/transactions-example.ts';

it('the example of the transactions guide runs as written', async () => {
  const { guide, gateway } = await startTransactionsGuideExample();
  const send = (method, path, headers = {}) => fetch(`${gateway}${path}`, { method, headers });
  const json = async (path) => (await send('GET', path)).json();
  const poll = (read) => expect.poll(read);

  const calls = [...guide.matchAll(/^curl (?:-X (\w+) )?localhost:8000(\S+) +# (\d+) ?(.*)$/gm)];
  expect(calls).toHaveLength(4);
  let last = new Response();
  for (const [, method = 'GET', path, status, body] of calls) {
    last = await send(method, path);
    expect(last.status, path).toBe(Number(status));
    if (body !== '') expect(await last.text()).toBe(body);
    if (method === 'DELETE') expect(last.headers.get('x-transaction-id')).toMatch(/^[0-9a-f]{32}$/);
  }
  const location = last.headers.get('location');
  expect(location).toBe(`/transactions/${(await last.json()).transaction_id}`);
  await poll(() => json(location)).toMatchObject({ kind: 'saga', state: 'waiting' });
  expect(await json('/users/all')).toEqual([{ name: 'eve' }]);
  expect((await send('POST', `${location}/cancel`)).status).toBe(202);
  await poll(() => json(location)).toMatchObject({ state: 'aborted' });
  expect(await json('/users/all')).toEqual([{ name: 'bob' }, { name: 'eve' }]);

  const again = () => send('DELETE', '/accounts/bob?grace_s=0', { 'idempotency-key': 'k' });
  const [first, second] = await Promise.all([again(), again()]);
  expect(second.headers.get('location')).toBe(first.headers.get('location'));
  await poll(() => json(first.headers.get('location'))).toMatchObject({ state: 'committed' });
  expect((await send('POST', `${first.headers.get('location')}/cancel`)).status).toBe(409);
  expect(await json('/notes/of/bob')).toEqual([]);
  expect((await send('DELETE', '/accounts/eve?grace_s=0', { 'idempotency-key': 'k' })).status).toBe(409);
  expect((await send('DELETE', '/accounts/eve?grace_s=soon')).status).toBe(400);
  expect((await send('GET', `/transactions/${'0'.repeat(32)}`)).status).toBe(404);
  expect((await send('POST', '/users/_holdfast/participant/v1')).status).toBe(404);
});

it('kill -9 of the gateway between prepare and commit deletes nothing, and releases the locks', async () => {
  const { folder, gateway } = await startTransactionsGuideExample();
  const [users, notes, front] = await Promise.all(
    ['users-1', 'notes-1', 'gateway'].map((name) => folder.row(name)),
  );
  const list = (timeoutMs) =>
    fetch(`http://127.0.0.1:${users.port}/all`, { headers: { 'x-holdfast-timeout-ms': timeoutMs } });
  process.kill(notes.pid, 'SIGSTOP');
  try {
    const deleting = fetch(`${gateway}/accounts/ada`, { method: 'DELETE' }).catch(() => 'reset');
    await expect.poll(async () => (await list('150')).status, { interval: 10 }).toBe(503);
    process.kill(front.pid, 'SIGKILL');
    expect(await deleting).toBe('reset');
  } finally {
    process.kill(notes.pid, 'SIGCONT');
  }
  await expect.poll(async () => (await fetch(`${gateway}/status`)).status).toBe(200);
  expect(await (await list('10000')).json()).toHaveLength(3);
  expect(await (await fetch(`${gateway}/notes/of/ada`)).json()).toEqual([{ text: 'hi' }]);

  const [{ id, state }] = JSON.parse((await folder.run('transactions', 'ls', '--json')).out);
  expect(state).toBe('aborted');
  expect((await folder.run('transactions', 'show', id)).out).toMatch(/was interrupted.*users +aborted/s);
  const refused = await folder.run('transactions', 'retry', id);
  expect(refused).toMatchObject({ code: 1, err: expect.stringContaining('has no failing step') });
  const keyed = { method: 'DELETE', headers: { 'idempotency-key': 'ticket 7' } };
  const saga = await (await fetch(`${gateway}/accounts/bob?grace_s=60`, keyed)).json();
  const shortId = saga.transaction_id.slice(0, 8);
  expect((await folder.run('transactions', 'find', 'ticket 7')).out).toContain(saga.transaction_id);
  expect((await folder.run('transactions', 'show', shortId)).out).toMatch(/^input .*bob/m);
  for (const path of [
    `/transactions/${saga.transaction_id}`,
    `/transactions/search?id=${shortId}`,
    `/_holdfast/transactions/search?id=${shortId}`,
  ]) {
    expect(await (await fetch(gateway + path)).text()).not.toMatch(/bob|ticket/);
  }
  expect((await folder.run('transactions', 'cancel', shortId)).out).toMatch(
    /^Cancelling delete-user-later/,
  );
  expect((await folder.run('transactions', 'show', 'nonsense')).code).toBe(2);

  const broken = new DatabaseSync(globSync(`${folder.data}/**/notes.sqlite`)[0], { timeout: 5_000 });
  onTestFinished(() => broken.close());
  broken.exec('DROP TABLE notes');
  const operate = (...args) => folder.run('transactions', ...args, '--reason', 'The table is gone.');
  const locked = (await fetch(`${gateway}/accounts/ada`, { method: 'DELETE' })).headers.get(
    'x-transaction-id',
  );
  expect((await folder.run('transactions', 'locks')).out).toMatch(new RegExp(`${locked} +notes +1`));
  expect((await operate('release', locked, 'abort')).err).toContain('is commit, not abort');
  expect((await operate('release', locked.slice(0, 8), 'commit', '--skip-handler')).out).toMatch(
    /^Released .* at notes/,
  );
  const failing = (await (await fetch(`${gateway}/accounts/eve?grace_s=0`, { method: 'DELETE' })).json())
    .transaction_id;
  await expect.poll(async () => (await operate('skip', failing, 'erase-notes')).code).toBe(0);
  expect((await folder.run('transactions', 'show', failing)).out).toMatch(
    /operator skip erase-notes .*is gone/,
  );
  const undone = (await (await fetch(`${gateway}/accounts/bob?grace_s=0`, { method: 'DELETE' })).json())
    .transaction_id;
  const abort = async () => (await operate('abort', undone, 'erase-notes')).out;
  await expect.poll(abort).toMatch(/^Aborting delete-user-later/);
  const show = async () => (await folder.run('transactions', 'show', undone)).out;
  await expect.poll(show).toMatch(/state +aborted.*operator abort erase-notes/s);
});
