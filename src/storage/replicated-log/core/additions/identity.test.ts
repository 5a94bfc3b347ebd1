import { expect, it } from 'vitest';
import { announcementRoundOf } from '../../messages.ts';
import { encodeRaftJournalRecord } from '../../records.ts';
import { ManuallySteppedRaftNetwork } from '../../testing/core-network.ts';
import { parseRaftLogShorthand, votersWithIds } from '../../testing/entries.ts';
import { identityRaftEntry } from '../../wire.ts';

const three = ['r1', 'r2', 'r3'];
const boundIds = (network) => three.map((address) => network.replica(address).state.identity.boundId);

it('an uncommitted id is replaced by that of the next leader', () => {
  const network = ManuallySteppedRaftNetwork.ready(three);
  network.elect('r3');
  network.isolate('r3');
  network.pass(2_000);
  expect(boundIds(network)).toEqual([2, 2, undefined]);

  network.link('r2', 'r3');
  network.pass(1_000);
  expect(boundIds(network)).toEqual([2, 2, 2]);
});

it('an uncommitted id is a conflict even if its term and index match', () => {
  const journalOf = (logId, commands) => [
    { kind: 'ballot', ballot: { term: 1, vote: 3 } },
    {
      kind: 'entries',
      first: 1,
      entries: [identityRaftEntry(1, votersWithIds(1, 2, 3), logId), ...parseRaftLogShorthand(commands)],
    },
  ];
  const journals = { r1: journalOf(7, '1x'), r2: journalOf(8, '1a 1b'), r3: journalOf(8, '1a 1b') };
  const network = ManuallySteppedRaftNetwork.ready(three, { journals });
  network.pass(2_000);

  expect(boundIds(network)).toEqual([8, 8, 8]);
  expect(network.texts('r1')).toEqual(['a', 'b']);
});

it('the formats of an id do not change', () => {
  const hex = (bytes) => Buffer.from(bytes).toString('hex');
  expect(hex(identityRaftEntry(1, votersWithIds(1), 300).encoded)).toBe('0401010102723101ac02');
  expect(hex(encodeRaftJournalRecord({ kind: 'bound', logId: 300 }))).toBe('05ac02');
  expect(announcementRoundOf({ logId: 300, isBound: true })).toBe(601);
});

it('a removed leader of a log of 0.10.0 can stand again after a second restart', () => {
  const network = new ManuallySteppedRaftNetwork(['r1', 'r2']);
  network.olderReplicas.set('r1', 0);
  for (const address of network.addresses) network.start(address);
  network.settle();
  network.elect('r2');
  network.settle();

  // r2 removes itself while r1 is being upgraded.
  network.crash('r1');
  network.change('r2', { kind: 'remove', id: 2 });
  network.sync('r2');
  network.crash('r2');
  network.olderReplicas.clear();
  for (const address of network.addresses) network.start(address);
  network.settle();

  network.elect('r2');
  network.sync('r2');
  network.crash('r2');
  network.start('r2');
  network.pass(10_000);

  expect(network.replica('r1').isLeading).toBe(true);
});
