import { describe, expect, it } from 'vitest';
import { defineTwoPhaseCommit } from './index.ts';
import {
  participantStepRequest,
  pollExpectation,
  readTextRows,
  sagaStepThatInsertsText,
} from './testing/acceptance.ts';
import { fail, metricsOf, shopWith } from './testing/shop.ts';
import { transactionEndpointPaths } from './wire.ts';

describe('a commit that a participant has forgotten', () => {
  const x = { keys: () => ['k'], commit: fail };
  const both = defineTwoPhaseCommit('x', { participants: ['shop'] });

  it('ends as abandoned when an operator skips that participant', async () => {
    const shop = await shopWith({ both }, { x });
    const id = await shop.both.start();
    await shop.both.wait(id);
    await shop.database.deleteFrom('holdfast_shop_steps').execute();
    await shop.database.deleteFrom('holdfast_shop_locks').execute();
    expect(await shop.both.status(id)).toMatchObject({ skippable: 'shop', mayAbort: false });
    await pollExpectation(async () => (await shop.both.status(id)).steps[0].error).toContain(
      `npx holdfast transactions skip ${id} shop --reason`,
    );

    const reason = 'Restored from a backup.';
    const status = async (action, step) => (await shop.operate(id, action, { step, reason })).status;
    expect([await status('abort', 'shop'), await status('skip', 'other')]).toEqual([409, 409]);
    expect([await status('skip', 'shop'), await status('skip', 'shop')]).toEqual([200, 409]);

    const cause = expect.stringContaining('given that up at shop');
    await expect(shop.both.wait(id)).rejects.toMatchObject({ code: 'unknown', message: cause });
    expect(await shop.both.status(id)).toMatchObject({
      state: 'abandoned',
      cause,
      steps: [{ name: 'shop', state: 'abandoned' }],
      resolutions: [{ action: 'skip', step: 'shop', reason }],
    });
    await pollExpectation(() => metricsOf(shop)).toMatch(/transactions_finished_total.*"abandoned".* 1$/m);
  });
});

describe('locks', () => {
  const x = { keys: () => ['k'], commit: sagaStepThatInsertsText('t', 'commit'), abort: fail };
  const both = defineTwoPhaseCommit('x', { participants: ['shop'] });
  const release = async (shop, id, body) =>
    (await shop.send(`${transactionEndpointPaths.locks}/${id}/release`, { reason: 'Log lost.', ...body }))
      .status;

  it.each([
    [{ outcome: 'commit' }, ['commit']],
    [{ outcome: 'abort', skipHandler: true }, []],
  ])('locks whose coordinator log is lost are released by an operator with %j', async (body, left) => {
    const shop = await shopWith({ both }, { x });
    const { id } = participantStepRequest('prepare');
    await shop.send(transactionEndpointPaths.participant, participantStepRequest('prepare'));
    expect(await (await shop.send(transactionEndpointPaths.locks)).json()).toMatchObject([
      { id, keyCount: 1 },
    ]);
    expect(await release(shop, id, { outcome: 'abort' })).toBe(409);
    expect([await release(shop, id, body), await release(shop, id, body)]).toEqual([200, 404]);
    await shop.guard.wait(['k']);
    expect(await readTextRows(shop, 't')).toEqual(left);
    const { data } = await shop.database.selectFrom('holdfast_shop_steps').selectAll().executeTakeFirst();
    expect(JSON.parse(data).resolution).toMatchObject({ reason: 'Log lost.' });
    expect(shop.warnings[0]).toMatchObject({ status: 'action failed', error: expect.any(Error) });
  });

  it('locks are not released against the decision of their coordinator', async () => {
    const shop = await shopWith({ both }, { x: { ...x, commit: fail } });
    const id = await shop.both.start();
    await shop.both.wait(id);
    expect(await release(shop, id, { outcome: 'abort', skipHandler: true })).toBe(409);
    expect(await release(shop, id, { outcome: 'commit', skipHandler: true })).toBe(200);
    await pollExpectation(() => shop.both.status(id)).toMatchObject({ steps: [{ state: 'committed' }] });
  });

  it('locks are kept if a failover loses the commit while `after` runs', async () => {
    const steps = () => shop.database.selectFrom('holdfast_shop_steps').selectAll().executeTakeFirst();
    const after = () => shop.database.updateTable('holdfast_shop_steps').set(prepared).execute();
    const shop = await shopWith({ both }, { x: { ...x, after } });
    await shop.send(transactionEndpointPaths.participant, participantStepRequest('prepare'));
    const prepared = await steps();
    const response = await shop.send(
      transactionEndpointPaths.participant,
      participantStepRequest('commit'),
    );
    expect(await response.json()).toMatchObject({ type: 'failed' });
    expect(await (await shop.send(transactionEndpointPaths.locks)).json()).toHaveLength(1);
  });

  it('locks make a guarded call fail with 503, and report their age', async () => {
    const shop = await shopWith({ both }, { x });
    await shop.send(transactionEndpointPaths.participant, participantStepRequest('prepare'));
    const checked = shop.database.transaction().execute((tx) => shop.guard.check(tx, ['k']));
    await expect(checked).rejects.toMatchObject({ httpStatus: 503 });
    await pollExpectation(() => metricsOf(shop)).toMatch(/^holdfast_transactions_lock_age_seconds (?!0$)/m);
  });

  it('locks are released although old records cannot be removed', async () => {
    const shop = await shopWith({ both }, { x: { ...x, abort() {} } });
    const { id: log } = await shop.database
      .selectFrom('holdfast_shop_log_identity')
      .selectAll()
      .executeTakeFirst();
    const old = Array.from({ length: 200 }, (_, n) => ({
      id: `${n}`,
      step: 'x',
      state: 'done',
      due: 0,
      data: '{',
    }));
    await shop.database.insertInto('holdfast_shop_steps').values(old).execute();
    await shop.send(transactionEndpointPaths.participant, participantStepRequest('prepare', { log }));
    await pollExpectation(async () => (await shop.send(transactionEndpointPaths.locks)).json()).toEqual([]);
  });
});
