import { expect, it } from 'vitest';
import { newSqlite } from '../../../storage/database/testing/index.ts';
import { participantStepRequest } from '../testing/acceptance.ts';
import { openTransactionFixture } from '../testing/stage.ts';
import { transactionEndpointPaths } from '../wire.ts';

/** A coordinator's requests may arrive twice and in any order. Each story is one step of one transaction. */
const stories = [
  { phases: 'prepare commit', responses: 'done done', handled: 'prepare commit' },
  { phases: 'prepare abort', responses: 'done done', handled: 'prepare abort' },
  { phases: 'abort prepare', responses: 'done refused', handled: '' },
  { phases: 'prepare abort prepare abort', responses: 'done done refused done', handled: 'prepare abort' },
  { phases: 'prepare prepare commit commit', responses: 'done done done done', handled: 'prepare commit' },
  { phases: 'prepare commit abort', responses: 'done done failed', handled: 'prepare commit' },
  { phases: 'prepare abort commit', responses: 'done done failed', handled: 'prepare abort' },
  { phases: 'commit', responses: 'failed', handled: '' },
  { phases: 'run run', responses: 'done done', handled: 'run' },
  { phases: 'compensate run', responses: 'done refused', handled: '' },
  {
    phases: 'run compensate compensate run',
    responses: 'done done done refused',
    handled: 'run compensate',
  },
];

it('applies a request at most once, and not after the request that undoes it', async () => {
  const handled = [];
  const handlerOf = (phase) => () => void handled.push(phase);
  const handlers = ['run', 'compensate', 'prepare', 'commit', 'abort'].map((each) => [
    each,
    handlerOf(each),
  ]);
  const start = await openTransactionFixture(newSqlite, ['bank']);
  const bank = await start('bank', {
    actions: { x: { keys: () => ['k'], ...Object.fromEntries(handlers) } },
  });

  for (const [index, story] of stories.entries()) {
    const responses = [];
    for (const phase of story.phases.split(' ')) {
      const request = participantStepRequest(phase, { step: `step-${index}` });
      responses.push((await (await bank.send(transactionEndpointPaths.participant, request)).json()).type);
    }

    expect({ ...story, responses: responses.join(' '), handled: handled.splice(0).join(' ') }).toEqual(
      story,
    );
    expect(await bank.database.selectFrom('holdfast_bank_locks').select('key').execute()).toEqual([]);
  }
});
