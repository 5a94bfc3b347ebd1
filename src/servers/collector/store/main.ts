import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { must } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import { Budget } from '../otlp/budget.ts';
import { decode, unpack } from '../otlp/decode.ts';
import { type Batch, recordsIn } from '../records.ts';
import type { Refusals } from '../refusals.ts';
import { failureOf, type ThreadReply, type ThreadRequest } from '../thread.ts';
import { Tails } from './tails.ts';
import type { Stored, StoreNotice, StoreOptions, StoreRequest } from './thread.ts';
import { Writer } from './writer.ts';

/**
 * The writer thread decodes requests and stores their records. Requests that queue up share one transaction,
 * so throughput rises with load. Each is acknowledged once it is in the file.
 */
const channel = must(parentPort, 'a channel to the main thread');
const { nowMs: startMs, ...options } = workerData as StoreOptions;
const reply = (message: ThreadReply): void => channel.postMessage(message);
const notify = (news: StoreNotice): void => channel.postMessage({ news });

const writer = new Writer(options, startMs, notify);
const tails = new Tails((tail, records, left) => notify({ type: 'tail', tail, records, left }));

interface Taken {
  readonly id: number;
  readonly batch: Batch;
}

channel.on('message', (first: ThreadRequest<StoreRequest> | 'end') => {
  const taken: Taken[] = [];
  let bytes = 0;
  let records = 0;
  let nowMs = 0;
  let next: ThreadRequest<StoreRequest> | 'end' | undefined = first;
  while (next !== undefined && next !== 'end') {
    const { id, ask } = next;
    if (ask.kind === 'tail') {
      tails.set(ask.tail, ask.filter);
      reply({ id, value: undefined });
    } else {
      nowMs = ask.nowMs;
      take(id, () => {
        const body = unpack(ask.parcel);
        const budget = new Budget();
        bytes += body.length;
        const batch = decode(ask.parcel, body, nowMs, budget);
        bytes += Math.max(0, budget.chars - body.length);
        records += recordsIn(batch);
        taken.push({ id, batch: { ...batch, key: ask.key } });
      });
    }
    const hasRoom = bytes < limits.transactionBytesMax && records < limits.recordsMax;
    next = hasRoom ? receiveMessageOnPort(channel)?.message : undefined;
  }
  if (taken.length > 0) store(taken, nowMs);
  if (next === 'end') {
    writer.close();
    channel.close();
  }
});

function take(id: number, work: () => void): void {
  try {
    work();
  } catch (error) {
    reply({ id, failure: failureOf(error) });
  }
}

function store(taken: readonly Taken[], nowMs: number): void {
  let refusals: Refusals[];
  try {
    refusals = writer.write(
      taken.map(({ batch }) => batch),
      nowMs,
    );
  } catch (error) {
    const failure = failureOf(error);
    for (const { id } of taken) reply({ id, failure });
    return;
  }
  for (const [index, { id, batch }] of taken.entries()) {
    reply({ id, value: outcomeOf(batch, refusals[index] as Refusals) });
  }
  tails.offer(taken.flatMap(({ batch }) => batch.logs));
}

/** `beyond` counts the records that exceeded the store's limits. */
function outcomeOf(batch: Batch, beyond: Refusals): Stored {
  const { refused } = batch;
  const stored = recordsIn(batch) - beyond.total;
  for (const [reason, count] of beyond.counts) refused.add(reason, count);
  return { stored, refused: [...refused.counts], message: refused.message };
}
