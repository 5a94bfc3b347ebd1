import { expect, it } from 'vitest';
import { TrialComparator } from '../observation/comparison.ts';
import { headlineOf } from '../report/entry.ts';
import { verdictDescriber } from '../report/evidence.ts';
import { callOf, commitTo, crashOf, raceOf, trialOf, update, violationOf } from '../testing/violations.ts';
import { mayBeNoise } from './noise.ts';
import { failuresWorseThan, judge, verdictOn } from './verdict.ts';

function findingOf(violation) {
  const comparison = new TrialComparator([], mayBeNoise);
  return verdictDescriber.evidenceOf(verdictOn(violation, comparison), { comparison, history: [] });
}

const cents = (value) => update('jars', 'cents', 0, value);
const seatOf = (name) => ({ ...update('seats', 'owner', null, name), points: [commitTo('seats')] });
const order = { added: { orders: { cents: 5 } } };
const refused = { statuses: [200, 409] };
const listDeleted = { removed: { lists: { id: 7 } } };
const card = { list_id: 7, cents: 5 };

it.each([
  [
    1,
    'Lost write: `jars.cents` is 50; in any serial order it is 100 (row id=1 cents=50).',
    raceOf(cents(50), cents(100), { heldAlone: cents(50) }),
  ],
  [1, 'Lost write: `orders` lacks a row', raceOf({ points: [commitTo('orders')] }, order)],
  [1, 'Lost write: `orders` lacks a row', crashOf({ statuses: [200] }, order)],
  [
    1,
    'Lost write: `seats.owner` is "ada"; after the overwritten call alone it is "bob"',
    raceOf(
      { ...seatOf('ada'), points: [commitTo('seats'), commitTo('seats')] },
      { ...seatOf('ada'), ...refused },
      { heldAlone: seatOf('ada'), otherAlone: seatOf('bob') },
    ),
  ],
  [
    1,
    'Orphaned row: `cards.list_id` is 7, but that row of `lists` was deleted.',
    raceOf({ ...listDeleted, added: { cards: card } }, listDeleted),
  ],
  [
    1,
    'Orphaned row: `cards.list_id`',
    crashOf(listDeleted, { removed: { ...listDeleted.removed, cards: card } }),
  ],
  [1, 'Both calls succeeded, where one must be refused: `orders` has a row more', raceOf(order, refused)],
  [1, 'Lost write: `jars.cents` is 0', raceOf({}, cents(50), { heldAlone: cents(50), otherAlone: {} })],
  [2, 'Wrong data: `orders` has a row more', raceOf(order)],
  [2, 'Wrong data: `jars.cents` is 100; after running it once it is 50', crashOf(cents(100), cents(50))],
  [2, 'Work left undone: `orders` lacks a row', crashOf({}, order)],
  [3, 'Leftover of a failed call: `orders` has a row more', raceOf({ ...order, ...refused }, refused)],
  [3, 'Wrong response: Both calls succeeded', raceOf({}, refused)],
])('gives rank %i and the headline "%s"', (rank, headline, violation) => {
  const finding = findingOf(violation);
  expect(headlineOf(finding)).toContain(headline);
  expect(finding.rank).toBe(rank);
});

it.each([
  ['whose parent was only updated', raceOf({ ...listDeleted, added: { lists: { id: 7 }, cards: card } })],
  [
    'that has the same number in another column',
    raceOf({ ...listDeleted, added: { cards: { user_id: 7 } } }, listDeleted),
  ],
  [
    'that records the deletion',
    raceOf({ ...listDeleted, added: { bin: [card, card] } }, { ...listDeleted, added: { bin: card } }),
  ],
])('does not take a row for an orphan %s', (_, violation) => {
  expect(findingOf(violation).harmKind).toBe('wrong-data');
});

it.each([
  ['workspaces', 'workspaces', { name: 'a' }],
  ['members', 'members', { name: 'a' }],
  ['workspaces', 'members', { cents: 5 }],
])('heads a race that is held at %s with %s, if a member is %o', (held, table, member) => {
  const race = raceOf({ added: { members: member, workspaces: { name: 'a' } } }, refused);
  const finding = findingOf({ ...race, heldAt: [held] });

  expect(headlineOf(finding)).toContain(`\`${table}\` has a row more`);
  expect(finding.id).toBe(`race:POST-/a-${held}:members+workspaces`);
});

const partner = callOf('POST /b');

it.each([
  ['race:POST-/a-t:jars.cents', raceOf(cents(50), cents(100))],
  ['race:POST-/a-t:outcome', raceOf({}, refused)],
  ['crash:POST-/a:jars.cents+orders', crashOf(cents(50), order)],
  ['outside:POST-/a:pay.test', violationOf('taken-for-success', 'outside', { hosts: ['pay.test'] })],
  [
    'error:POST-/a:500-at-start',
    violationOf('server-error', 'error', { call: partner, found: trialOf({ statuses: [500] }) }),
  ],
  [
    'error:POST-/a:racing-POST-b',
    { ...raceOf({ struck: commitTo('t') }), kind: 'error-in-race', check: 'error', heldAt: [] },
  ],
  [
    'stale:POST-/a:after-POST-b',
    violationOf('cache-not-invalidated', 'stale', { change: partner, calls: [partner] }),
  ],
])('keeps the released form of the id %s', (id, violation) => {
  expect(findingOf(violation).id).toBe(id);
});

it('counts a worse harm only if it is still worse after the time to recover', async () => {
  const comparison = new TrialComparator([], mayBeNoise);
  const lostWrite = raceOf(cents(50), cents(100), { heldAlone: cents(50) });
  const verdictIfItBecomes = (later) => {
    const outcome = { kind: 'provisional', violation: lostWrite, waitLonger: async () => later };
    return judge(failuresWorseThan(2, Promise.resolve(outcome), comparison), comparison);
  };

  expect(await verdictIfItBecomes(lostWrite)).toMatchObject({ rank: 1 });
  expect(await verdictIfItBecomes(raceOf(order))).toBeUndefined();
});
