import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { decodeBatch } from '../../messages.ts';
import {
  claimRecord,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../../testing/records.ts';
import { decodeCausalRecord } from '../../wire.ts';
import { State } from '../data/state.ts';
import { CausalDelivery } from '../durable/delivery.ts';
import type { RecordStream } from '../peers/sending.ts';
import { nextBatch } from './batch.ts';

const own = testNodeIdFromHexDigit('a');

function upTo(aheadTo: number): { aheadTo: number; bytesMax: number } {
  return { aheadTo, bytesMax: limits.batchBytesMax };
}

/**
 * Returns a `CausalDelivery` that has accepted these records, of which the first `durable` are durable.
 */
function deliveryOf(words: readonly string[], durable: number, value = '1'): CausalDelivery {
  const delivery = new CausalDelivery(new State());
  for (const word of words) delivery.accept(toEncodedRecord(testWriteRecord(word, { value })));
  for (let count = 0; count < durable; count++) delivery.nextDurable();
  return delivery;
}

function outgoingTo(theirs: string, catchUpEnd: number): RecordStream {
  return { epoch: 3, had: new Map(), sent: parseVersionVector(theirs), cursor: 0, catchUpEnd };
}

function names(message: ReturnType<typeof nextBatch>): readonly string[] | 'nothing' | 'too-far-behind' {
  if (message === undefined) return 'nothing';
  if (message === 'too-far-behind') return message;
  return decodeBatch(message).records.map((bytes) => {
    const { record } = decodeCausalRecord(bytes);
    return `${record.origin.slice(0, 1)}${record.sequence}`;
  });
}

describe('nextBatch', () => {
  it('sends the durable records that the peer lacks, once each and in log order', () => {
    const delivery = deliveryOf(['b1', 'a1', 'b2', 'a2'], 3);
    const outgoing = outgoingTo('b1', 4);
    expect(names(nextBatch(delivery, own, outgoing, upTo(0)))).toEqual(['a1', 'b2']);
    expect(names(nextBatch(delivery, own, outgoing, upTo(0)))).toBe('nothing');
    delivery.nextDurable();
    expect(names(nextBatch(delivery, own, outgoing, upTo(0)))).toEqual(['a2']);
  });

  it('sends only local records beyond the catch-up range', () => {
    const delivery = deliveryOf(['b1', 'a1', 'b2', 'a2'], 4);
    expect(names(nextBatch(delivery, own, outgoingTo('', 1), upTo(0)))).toEqual(['b1', 'a1', 'a2']);
  });

  it('holds back a claim and all later records until the claim is durable', () => {
    const delivery = new CausalDelivery(new State());
    const records = [testWriteRecord('a1'), claimRecord('a2', ''), testWriteRecord('a3')];
    for (const record of records) delivery.accept(toEncodedRecord(record));
    const outgoing = outgoingTo('', 0);
    expect(names(nextBatch(delivery, own, outgoing, upTo(3)))).toEqual(['a1']);
    expect(names(nextBatch(delivery, own, outgoing, upTo(3)))).toBe('nothing');
    for (let count = 0; count < 2; count++) delivery.nextDurable();
    expect(names(nextBatch(delivery, own, outgoing, upTo(3)))).toEqual(['a2', 'a3']);
  });

  it('sends replicated writes before they are durable and requests an acknowledgement', () => {
    const delivery = deliveryOf(['a1', 'a2', 'a3'], 1);
    const outgoing = outgoingTo('', 0);
    const message = nextBatch(delivery, own, outgoing, upTo(2));
    expect(names(message)).toEqual(['a1', 'a2']);
    expect(message instanceof Uint8Array && decodeBatch(message)).toMatchObject({
      epoch: 3,
      wantsAck: true,
    });
    delivery.nextDurable();
    delivery.nextDurable();
    const rest = nextBatch(delivery, own, outgoing, upTo(2));
    expect(names(rest)).toEqual(['a3']);
    expect(rest instanceof Uint8Array && decodeBatch(rest).wantsAck).toBe(false);
  });

  it('limits the bytes of each batch', () => {
    const words = Array.from({ length: 40 }, (_, index) => `a${index + 1}`);
    const delivery = deliveryOf(words, 40, 'x'.repeat(20_000));
    const outgoing = outgoingTo('', 0);
    let sent = 0;
    for (let message = nextBatch(delivery, own, outgoing, upTo(0)); message !== undefined;) {
      expect(message instanceof Uint8Array && message.byteLength).toBeLessThan(
        limits.batchBytesMax + 21_000,
      );
      sent += names(message).length;
      message = nextBatch(delivery, own, outgoing, upTo(0));
    }
    expect(sent).toBe(40);
  });

  it('reports too-far-behind when the position of the peer was trimmed from the log', () => {
    const delivery = deliveryOf(['a1', 'a2'], 2);
    delivery.log.trim(parseVersionVector('a1'));
    expect(names(nextBatch(delivery, own, outgoingTo('', 0), upTo(0)))).toBe('too-far-behind');
  });
});
