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
import { lengthPrefixed, sendMutatedMessages, sendSnapshot } from './testing/lies.ts';
import { limits } from './testing/limits.ts';
import { newId, RoguePeer } from './testing/rogue-peer.ts';
import { expectHealthyReplicas } from './testing/well.ts';
import {
  concatBytes,
  encodeId,
  encodeIncarnationStart,
  encodeMemberChange,
  encodeTestCausalRecord,
  encodeTestReplicationBatch,
  encodeTestVersionVector,
  encodeText,
  encodeUint8,
  recordKinds,
  replicaMessageKinds,
  type TestCausalRecordHeader,
  varint,
  wireNumberMax,
} from './testing/wire.ts';

/**
 * A peer speaks the link protocol but sends invalid messages, before and after its admission. The healthy
 * replicas must keep running, keep their data and stay consistent.
 */

let cluster: KvsTestCluster;
let target: KvsInstanceProcess;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(2);
  target = cluster.at(0);
});

afterAll(() => cluster?.stop());

async function asRogue(attack: (rogue: RoguePeer) => Promise<void>): Promise<void> {
  const rogue = await RoguePeer.connect({ target: target.address });
  await attack(rogue).finally(() => rogue.close());
  await expectHealthyReplicas(cluster);
  await target.ask('DELETE', '/view', { 'socket-address': rogue.address });
  for (const replica of cluster.replicas) {
    const isOut = async () => !(await fetchClusterView(replica)).includes(rogue.address);
    await until(isOut, 'the rogue is out', limits.waitMs);
  }
}

function headOf(rogue: RoguePeer, changes: Partial<TestCausalRecordHeader> = {}): TestCausalRecordHeader {
  const sequence = rogue.sequence++;
  return { origin: rogue.origin, sequence, stamp: Date.now() * 1024 + sequence, ...changes };
}

describe('a peer that was not admitted', () => {
  it.each<[string, (rogue: RoguePeer) => void]>([
    ['greets as another group', (rogue) => rogue.greet([], { group: 7 })],
    ['greets with 100,000 origins', (rogue) => rogue.greet(origins(100_000))],
    ['greets with sequences out of range', (rogue) => rogue.greet([[newId(), wireNumberMax]])],
    [
      'sends unrequested records',
      (rogue) => rogue.say(replicaMessageKinds.records, encodeTestReplicationBatch(1, [Buffer.alloc(9)])),
    ],
    ['sends a verdict that does not exist', (rogue) => strange(rogue, 'unused')],
    ['says the replica was removed', (rogue) => strange(rogue, 'fenced')],
    ['says the replica must rejoin', (rogue) => strange(rogue, 'rejoin')],
    [
      'acknowledges records that it never received',
      (rogue) => rogue.say(replicaMessageKinds.ack, concatBytes(encodeId(newId()), varint(wireNumberMax))),
    ],
    [
      'pulls all records',
      (rogue) => rogue.say(replicaMessageKinds.pull, concatBytes(varint(1), encodeTestVersionVector([]))),
    ],
    [
      'begins a snapshot',
      (rogue) => void sendSnapshot(rogue, [lengthPrefixed(Buffer.alloc(1_000, 0xff))], { epoch: 1 }),
    ],
    ['sends a message of an unknown kind', (rogue) => rogue.say(999, Buffer.alloc(10))],
  ])('an unadmitted peer does no harm when it %s', async (_, attack) => {
    const key = `kept-${newId()}`;
    const kept = await putKeyValue(target, key, 1);
    await asRogue(async (rogue) => {
      attack(rogue);
      // Link messages are ordered, so a response to this handshake message proves that the earlier messages
      // were handled.
      rogue.greet();
      await until(
        async () => rogue.heard.has(replicaMessageKinds.verdict) || rogue.downs > 0,
        'it was heard',
      );
    });
    expect((await getKeyValue(target, 'own', responseCausalMetadataOf(kept))).status).toBe(404);
    expect((await getKeyValue(target, key, responseCausalMetadataOf(kept))).body.value).toBe(1);
    expect(target.lines.join('\n')).not.toMatch(/snapshot installed/);
  });
});

describe('an admitted peer', () => {
  it.each<[string, (rogue: RoguePeer) => readonly Uint8Array[]]>([
    ['members without an address', (rogue) => [encodeMemberChange(headOf(rogue), 'nowhere', true)]],
    [
      'a member with a long address',
      (rogue) => [encodeMemberChange(headOf(rogue), `${'h'.repeat(9_000)}:80`, true)],
    ],
    ['its own incarnation as abandoned', (rogue) => [abandoning(rogue, rogue.origin), write(rogue)]],
    ['another incarnation as abandoned', (rogue) => [abandoning(rogue, newId()), write(rogue)]],
    [
      'a voucher for itself at the maximum sequence',
      (rogue) => [vouching(rogue, rogue.origin), write(rogue)],
    ],
    ['a voucher for others at the maximum sequence', (rogue) => [vouching(rogue, newId()), write(rogue)]],
    ['a stamp out of range', (rogue) => [write(rogue, { stamp: wireNumberMax })]],
    ['a resubmitted write with a stamp out of range', (rogue) => [again(rogue, wireNumberMax)]],
    ['records of another group', (rogue) => [write(rogue, { group: 9 })]],
    ['a record far ahead', (rogue) => [write(rogue, { sequence: wireNumberMax })]],
    ['records whose dependencies never arrive', (rogue) => waiting(rogue)],
    ['a record that depends on itself', (rogue) => [write(rogue, { dependencies: [[rogue.origin, 5]] })]],
    ['a record of unknown kind', (rogue) => [encodeTestCausalRecord(77, headOf(rogue))]],
    ['half a record', (rogue) => [write(rogue).subarray(0, 20)]],
    ['an empty record', () => [Buffer.alloc(0)]],
  ])('an admitted peer does no harm when it sends %s', async (_, attack) => {
    await asRogue(async (rogue) => {
      await rogue.enter();
      rogue.send(...attack(rogue));
      const pulls = rogue.pulls;
      await until(async () => rogue.pulls > pulls || rogue.downs > 0, 'it was heard', limits.waitMs);
      const token = concatBytes(
        encodeUint8(1),
        varint(1),
        varint(0),
        encodeTestVersionVector([[rogue.origin, 1]]),
      ).toString('base64url');
      for (const replica of cluster.replicas) {
        expect([200, 404, 503]).toContain((await getKeyValue(replica, 'rogue', token)).status);
      }
      const written = await putKeyValue(target, 'rogue', 'overwritten');
      expect((await getKeyValue(target, 'rogue', responseCausalMetadataOf(written))).body.value).toBe(
        'overwritten',
      );
    });
  });

  it("an admitted peer is disconnected when it forges the replica's own records", async () => {
    await asRogue(async (rogue) => {
      await rogue.enter();
      const { body } = await putKeyValue(target, 'own', 1);
      const token = Buffer.from(body['causal-metadata'] as string, 'base64url');
      const origin = token.subarray(4, 12).toString('hex');
      const last = sequenceIn(token.subarray(12));
      for (let ahead = 1; ahead <= 3; ahead++) {
        const key = encodeText('forged');
        const head = { origin, sequence: last + ahead, stamp: Date.now() * 1024 };
        rogue.send(encodeTestCausalRecord(recordKinds.put, head, key, encodeText('1')));
      }
      await until(async () => rogue.downs > 0, 'the link is broken off', limits.waitMs);
      expect((await getKeyValue(target, 'forged')).status).toBe(404);
    });
  });

  it('an admitted peer does no harm when it replays randomly mutated messages', async () => {
    const seed = Number(process.env.SEED ?? 1);
    const prng = new Prng(seed);
    const lies = asRogue(async (rogue) => {
      for (let round = 0; round < 6; round++) await sendMutatedMessages(rogue, prng);
    });
    await lies.catch((error) => {
      throw new Error(`SEED=${seed} in the environment tells the same lies.`, { cause: error });
    });
  });
});

function sequenceIn(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte, at) => sum + (byte & 0x7f) * 0x80 ** at, 0);
}

function origins(count: number): [string, number][] {
  return Array.from({ length: count }, () => [newId(), 1]);
}

function strange(rogue: RoguePeer, judgement: 'unused' | 'fenced' | 'rejoin'): void {
  rogue.greet();
  rogue.judge(judgement);
}

function write(rogue: RoguePeer, changes: Partial<TestCausalRecordHeader> = {}): Buffer {
  return encodeTestCausalRecord(
    recordKinds.put,
    headOf(rogue, changes),
    encodeText('rogue'),
    encodeText('"rogue"'),
  );
}

function again(rogue: RoguePeer, stamp: number): Buffer {
  const first = concatBytes(varint(stamp), encodeId(rogue.origin), varint(1));
  return encodeTestCausalRecord(
    recordKinds.putAgain,
    headOf(rogue),
    first,
    encodeText('rogue'),
    encodeText('"rogue"'),
  );
}

function abandoning(rogue: RoguePeer, origin: string): Buffer {
  return encodeIncarnationStart(headOf(rogue), {
    node: rogue.node,
    address: rogue.address,
    abandons: [origin],
  });
}

function vouching(rogue: RoguePeer, origin: string): Buffer {
  const vouches = [[origin, 2 ** 48] as const];
  return encodeIncarnationStart(headOf(rogue), {
    node: rogue.node,
    address: rogue.address,
    vouches,
    handsIn: 2 ** 40,
  });
}

function waiting(rogue: RoguePeer): Buffer[] {
  return origins(20_000).map(([origin]) => write(rogue, { origin, sequence: 2 }));
}
