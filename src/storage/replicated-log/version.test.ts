import { expect, it } from 'vitest';
import { generatedKeyPrefix } from './core/raft/requests.ts';
import { encodeRaftSnapshotChunk } from './records.ts';
import { ManuallySteppedRaftNetwork } from './testing/core-network.ts';
import { votersWithIds } from './testing/entries.ts';
import { versionRaftEntry } from './wire.ts';

const three = ['r1', 'r2', 'r3'];

function restart(network, address) {
  network.crash(address);
  network.start(address);
  network.pass(5_000);
}

it.each([
  ['records', false],
  ['a snapshot', true],
])('results evict keys only until all members are upgraded, also in a replay of %s', (_what, shortens) => {
  const network = new ManuallySteppedRaftNetwork(three, { buffers: { requestBytesMax: 1 } });
  const propose = (keys) => {
    for (const key of keys) network.propose('r3', key, key);
    network.pass(500);
  };
  network.olderReplicas.set('r1', 0);
  for (const address of three) network.start(address);
  network.pass(2_000);
  propose('aba');
  expect(network.texts('r3').join('')).toBe('aba');

  network.olderReplicas.clear();
  restart(network, 'r1');
  propose('cd');
  if (shortens) network.shorten('r2');
  restart(network, 'r2');
  propose('ac');

  expect(network.answers.get('c')).toMatchObject({ kind: 'result-dropped' });
  expect(three.map((address) => network.texts(address).join(''))).toEqual(['abacd', 'abacd', 'abacd']);
});

it.each([
  ['records', false],
  ['a snapshot', true],
])(
  'generated keys evict others only until all members are upgraded, also in a replay of %s',
  (_what, shortens) => {
    const network = new ManuallySteppedRaftNetwork(three, { buffers: { requestsMax: 2 } });
    const propose = (texts) => {
      for (const text of texts)
        network.propose('r3', text, /\d/.test(text) ? generatedKeyPrefix + text : text);
      network.pass(500);
    };
    network.olderReplicas.set('r1', 2);
    for (const address of three) network.start(address);
    network.pass(2_000);
    propose('a12a');
    expect(network.replica('r3').applied.version).toBe(2);
    expect(network.texts('r3').join('')).toBe('a12a');

    network.olderReplicas.clear();
    restart(network, 'r1');
    if (shortens) network.shorten('r2');
    restart(network, 'r2');
    propose('23b456a6b');

    expect(three.map((address) => network.texts(address).join(''))).toEqual(Array(3).fill('a12a3b456'));
  },
);

it('the formats of a version do not change', () => {
  const hex = (bytes) => Buffer.from(bytes).toString('hex');
  expect(hex(versionRaftEntry(1, votersWithIds(1), 2, 300).encoded)).toBe('05010101027231010201ac02');
  expect(hex(versionRaftEntry(1, votersWithIds(1), 2, undefined).encoded)).toBe('05010101027231010200');
  expect(hex(encodeRaftSnapshotChunk({ kind: 'version', version: 2 }))).toBe('0502');
});
