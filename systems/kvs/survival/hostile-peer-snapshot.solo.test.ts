import { until } from 'holdfast/service/testing';
import { Prng } from 'holdfast/std';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  fetchClusterView,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from '../testing/cluster.ts';
import type { KvsInstanceProcess } from '../testing/instance.ts';
import {
  encodeFinalSnapshotChunk,
  encodeSnapshotIncarnationEntry,
  encodeSnapshotMemberEntry,
  encodeSnapshotProgressEntry,
  encodeSnapshotWritesChunk,
  encodeTestSnapshotTrailer,
  lengthPrefixed,
  sendSnapshot,
  singleChunkSnapshot,
} from './testing/lies.ts';
import { limits } from './testing/limits.ts';
import { mutateBytes } from './testing/mutation.ts';
import { newId, RoguePeer } from './testing/rogue-peer.ts';
import { expectHealthyReplicas } from './testing/well.ts';
import {
  concatBytes,
  encodeMemberChange,
  encodeTestCausalRecord,
  encodeText,
  recordKinds,
  type TestCausalRecordHeader,
  varint,
  wireNumberMax,
} from './testing/wire.ts';

/**
 * An admitted peer sends snapshots that are correctly framed but invalid. The receiving replica must refuse
 * them, keep running, and still accept a valid snapshot when it needs one.
 */

const mib = 1024 * 1024;
/** The highest sequence number that a replica accepts. */
const sequenceMax = 2 ** 48;

let cluster: KvsTestCluster;
let target: KvsInstanceProcess;
let other: KvsInstanceProcess;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(2);
  [target, other] = cluster.replicas as [KvsInstanceProcess, KvsInstanceProcess];
});

afterAll(() => cluster?.stop());

async function asMember(attack: (rogue: RoguePeer) => Promise<void>): Promise<void> {
  const kept = await putKeyValue(target, `kept-${newId()}`, 'kept');
  const rogue = await RoguePeer.connect({ target: target.address });
  await rogue
    .enter()
    .then(() => attack(rogue))
    .finally(() => rogue.close());
  await expectHealthyReplicas(cluster);
  expect((await getKeyValue(target, 'rogue', responseCausalMetadataOf(kept))).status).toBe(404);
  await target.ask('DELETE', '/view', { 'socket-address': rogue.address });
  for (const replica of cluster.replicas) {
    const isOut = async () => !(await fetchClusterView(replica)).includes(rogue.address);
    await until(isOut, 'the rogue is out', limits.waitMs);
  }
  expect(await fetchClusterView(target)).toEqual(await fetchClusterView(other));
}

function headOf(rogue: RoguePeer, changes: Partial<TestCausalRecordHeader> = {}): TestCausalRecordHeader {
  return { origin: rogue.origin, sequence: rogue.sequence++, stamp: Date.now() * 1024, ...changes };
}

function write(rogue: RoguePeer, changes: Partial<TestCausalRecordHeader> = {}): Buffer {
  return encodeTestCausalRecord(
    recordKinds.put,
    headOf(rogue, changes),
    encodeText('rogue'),
    encodeText('"rogue"'),
  );
}

/** Returns a replica's incarnation and last sequence number, read from one of its causal tokens. */
async function lastOf(replica: KvsInstanceProcess): Promise<readonly [origin: string, sequence: number]> {
  const { body } = await putKeyValue(replica, 'own', 1);
  const token = Buffer.from(body['causal-metadata'] as string, 'base64url');
  const sequence = token.subarray(12).reduce((sum, byte, at) => sum + (byte & 0x7f) * 0x80 ** at, 0);
  return [token.subarray(4, 12).toString('hex'), sequence];
}

/**
 * These messages are built before the link opens, because building them takes longer than the link's idle
 * timeout.
 */
const manyOrigins = encodeFinalSnapshotChunk(
  concatBytes(varint(0), encodeTestSnapshotTrailer({ applied: origins(200_000) })),
);
const moreThanAStoreTakes = singleChunkSnapshot([], { applied: origins(130_000) });

describe('an invalid snapshot from a member', () => {
  it.each<[string, (rogue: RoguePeer) => Uint8Array]>([
    ['nothing', () => Buffer.alloc(0)],
    ['garbage', () => Buffer.alloc(1_000, 0xff)],
    ['a chunk of unknown kind', () => Buffer.of(9, 0)],
    [
      'an end of unknown kind',
      () => concatBytes(encodeSnapshotWritesChunk([]), varint(0), Buffer.of(9, 1, 2)),
    ],
    ['an end with nothing in it', () => encodeFinalSnapshotChunk(Buffer.alloc(0))],
    ['a truncated write', (rogue) => singleChunkSnapshot([write(rogue)]).subarray(0, 20)],
    [
      'a write with an impossible length',
      (rogue) => concatBytes(encodeSnapshotWritesChunk([]), varint(wireNumberMax), write(rogue)),
    ],
    [
      'a record that is not a write',
      (rogue) => singleChunkSnapshot([encodeMemberChange(headOf(rogue), other.address, false)]),
    ],
    [
      'a record of unknown kind',
      (rogue) => singleChunkSnapshot([encodeTestCausalRecord(77, headOf(rogue))]),
    ],
    ['a stamp out of range', (rogue) => singleChunkSnapshot([write(rogue, { stamp: wireNumberMax })])],
    ['a dot out of range', (rogue) => singleChunkSnapshot([write(rogue, { sequence: wireNumberMax })])],
    [
      'a maximum stamp out of range',
      (rogue) => singleChunkSnapshot([write(rogue)], { stampMax: wireNumberMax }),
    ],
    ['a horizon out of range', (rogue) => singleChunkSnapshot([write(rogue)], { horizon: wireNumberMax })],
    ['a truncated header', (rogue) => singleChunkSnapshot([write(rogue)], { lives: [Buffer.of(1)] })],
    [
      'a vector of more origins than bytes',
      () => encodeFinalSnapshotChunk(concatBytes(varint(0), varint(wireNumberMax))),
    ],
    ['a vector of too many origins', () => manyOrigins],
    [
      'a list length beyond the data',
      () =>
        encodeFinalSnapshotChunk(
          concatBytes(varint(0), encodeTestSnapshotTrailer().subarray(0, 5), varint(2 ** 40)),
        ),
    ],
    ['a sequence out of range', () => singleChunkSnapshot([], { applied: [[newId(), wireNumberMax]] })],
    [
      'a claim out of range',
      () =>
        singleChunkSnapshot([], {
          steps: [encodeSnapshotProgressEntry(newId(), newId(), 1, sequenceMax + 1)],
        }),
    ],
    ['more origins than a store takes', () => moreThanAStoreTakes],
    ['a write of another group', (rogue) => singleChunkSnapshot([write(rogue, { group: 7 })])],
    [
      'too long a key',
      (rogue) =>
        singleChunkSnapshot([
          encodeTestCausalRecord(
            recordKinds.put,
            headOf(rogue),
            encodeText('k'.repeat(2_000)),
            encodeText('1'),
          ),
        ]),
    ],
    [
      'an incarnation with a stamp out of range',
      (rogue) =>
        singleChunkSnapshot([], {
          lives: [encodeSnapshotIncarnationEntry(rogue.origin, newId(), 1, wireNumberMax)],
        }),
    ],
    [
      'a member change with a stamp out of range',
      (rogue) =>
        singleChunkSnapshot([], {
          members: [
            encodeSnapshotMemberEntry(other.address, false, { stamp: wireNumberMax, origin: rogue.origin }),
          ],
        }),
    ],
    [
      'a member change with a rank above the operator rank',
      (rogue) =>
        singleChunkSnapshot([], {
          members: [
            encodeSnapshotMemberEntry(other.address, false, { rank: 255, stamp: 1, origin: rogue.origin }),
          ],
        }),
    ],
    [
      'a member without an address',
      () =>
        singleChunkSnapshot([], {
          members: [encodeSnapshotMemberEntry('nowhere', true, { stamp: 1, origin: newId() })],
        }),
    ],
  ])('an invalid snapshot closes the link: %s', async (_, chunk) => {
    await asMember(async (rogue) => {
      await sendSnapshot(rogue, [lengthPrefixed(chunk(rogue))]);
      await until(async () => rogue.downs > 0, 'the link is broken off', limits.waitMs);
    });
  });

  it('a snapshot closes the link when it has local records that the replica never wrote', async () => {
    await asMember(async (rogue) => {
      const [origin, last] = await lastOf(target);
      await sendSnapshot(rogue, [
        lengthPrefixed(singleChunkSnapshot([write(rogue)], { applied: [[origin, last + 100]] })),
      ]);
      await until(async () => rogue.downs > 0, 'the link is broken off', limits.waitMs);
    });
  });

  it('a snapshot closes the link when its header never ends', async () => {
    await asMember(async (rogue) => {
      const piece = lengthPrefixed(encodeFinalSnapshotChunk(Buffer.alloc(3 * mib), false));
      await sendSnapshot(
        rogue,
        Array.from({ length: 40 }, () => piece),
      );
      await until(async () => rogue.downs > 0, 'the link is broken off', limits.waitMs);
    });
  });

  it('a snapshot does no harm when it is a random mutation of a valid one', async () => {
    const seed = Number(process.env.SEED ?? 1);
    const prng = new Prng(seed);
    const lies = asMember(async (rogue) => {
      // The rounds are few, because each snapshot stream that stays open blocks the test for ten seconds.
      for (let round = 0; round < 6; round++) {
        const { ups } = rogue;
        const changed = encodeTestCausalRecord(
          recordKinds.put,
          headOf(rogue),
          encodeText('changed'),
          encodeText('"changed"'),
        );
        const lie = mutateBytes(singleChunkSnapshot([changed]), prng);
        await sendSnapshot(rogue, [lengthPrefixed(lie)]);
        if (rogue.ups === ups) await rogue.again();
        await rogue.enter();
      }
    });
    await lies.catch((error) => {
      throw new Error(`SEED=${seed} in the environment tells the same lies.`, { cause: error });
    });
  });
});

describe('an incomplete or unsolicited snapshot stream', () => {
  it.each<[string, (rogue: RoguePeer) => readonly Uint8Array[], string | RegExp]>([
    ['a chunk over the bound', () => [lengthPrefixed(Buffer.alloc(10), 5 * mib)], /too long/],
    [
      'a chunk shorter than its declared length',
      (rogue) => [lengthPrefixed(singleChunkSnapshot([write(rogue)]), 90_000)],
      /.*/,
    ],
    ['half a length', () => [Buffer.of(1, 0)], /.*/],
    ['writes without an end', (rogue) => [lengthPrefixed(encodeSnapshotWritesChunk([write(rogue)]))], /.*/],
    ['nothing at all', () => [], /.*/],
  ])('an incomplete or unsolicited snapshot does no harm: %s', async (_, pieces, told) => {
    await asMember(async (rogue) => {
      expect(await sendSnapshot(rogue, pieces(rogue))).toMatch(told);
    });
  });

  it('a snapshot stream times out when it stays open', async () => {
    await asMember(async (rogue) => {
      const told = sendSnapshot(rogue, [lengthPrefixed(encodeSnapshotWritesChunk([write(rogue)]))], {
        staysOpen: true,
      });
      expect(await told).toMatch(/for too long/);
    });
  });

  it.each([false, true])('a snapshot with an unknown epoch is ignored (whole: %s)', async (isWhole) => {
    await asMember(async (rogue) => {
      const pieces = [lengthPrefixed(singleChunkSnapshot([write(rogue)]))];
      await sendSnapshot(rogue, pieces, { epoch: 99, isWhole });
    });
  });
});

describe('a snapshot with false metadata', () => {
  it.each<[string, () => Promise<Uint8Array>]>([
    [
      'records that were never written',
      async () => singleChunkSnapshot([], { applied: [[newId(), 5]], stable: [[newId(), 5]] }),
    ],
    [
      'a wrong node for an incarnation',
      async () => {
        const [origin] = await lastOf(other);
        return singleChunkSnapshot([], {
          lives: [encodeSnapshotIncarnationEntry(origin, newId(), wireNumberMax, Date.now() * 1024)],
        });
      },
    ],
    [
      'forged claims of other replicas',
      async () => {
        const [origin] = await lastOf(other);
        const [own] = await lastOf(target);
        const steps = [
          encodeSnapshotProgressEntry(origin, own, sequenceMax, sequenceMax),
          encodeSnapshotProgressEntry(own, origin, 1, sequenceMax),
        ];
        return singleChunkSnapshot([], { steps, claims: [[origin, 2 ** 47]] });
      },
    ],
  ])('a snapshot with false metadata does no harm: %s', async (_, chunk) => {
    await asMember(async (rogue) => {
      expect(await sendSnapshot(rogue, [lengthPrefixed(await chunk())])).toBe('ended');
    });
  });
});

it('a replica still accepts a valid snapshot after the invalid ones', async () => {
  const written = await putKeyValue(other, 'honest', 'yes');
  await target.kill();
  await cluster.wipe(target);
  await target.start();
  const arrives = async () =>
    (await getKeyValue(target, 'honest', responseCausalMetadataOf(written))).body.value === 'yes';
  await until(arrives, 'the snapshot arrives', limits.waitMs);
  expect(target.lines.join('\n')).toMatch(/ joining /);
  await cluster.whole(limits.waitMs);
  await expectHealthyReplicas(cluster);
});

function origins(count: number): [string, number][] {
  return Array.from({ length: count }, (_, index) => [String(index).padStart(16, '0'), 1]);
}
