import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { currentContext } from '../../../network/calls/index.ts';
import { type Generated, type Migrations, sql } from '../../../storage/database/index.ts';
import type { TestPlace } from '../../../storage/database/testing/index.ts';
import { defineApi, implement } from '../../api/index.ts';
import { startServices, type TestServices } from '../../api/testing/index.ts';
import { defineService, type ServiceDefinition } from '../../service/index.ts';
import { type Consumer, defineEvent, withEvents } from '../index.ts';

const Step = z.object({ key: z.string(), n: z.number() });
const Opened = defineEvent('source.opened', Step, (step) => step.key);
const Closed = defineEvent('source.closed', Step, (step) => step.key);
const Loose = defineEvent('source.loose', Step);
const Tagged = defineEvent('source.tagged', z.object({ tags: z.set(z.string()) }));
const Source = defineApi('source', {
  open: { http: 'POST /open', input: Step, idempotencyKey: (step) => step.n },
});

interface Tables {
  seen: { id: Generated<number>; key: string; n: number };
}
const migrations: Migrations<Tables> = ['CREATE TABLE seen (id {id}, key TEXT, n INTEGER)'];

const source = (eventRetentionMs?: number) =>
  implement(Source, {
    publishes: [Opened, Closed, Loose, Tagged],
    eventRetentionMs,
    handlers: { open: (step, { tx }) => tx.publish(Opened, step) },
  });

type Terms = Omit<Consumer<unknown, unknown>, 'on' | 'handle' | 'effect'>;

const sink = (check: (step: z.infer<typeof Step>) => unknown = () => {}, terms: Terms = {}) =>
  implement(defineApi('sink', {}), {
    database: { migrations },
    handlers: {},
    consumers: {
      copy: {
        on: [Opened, Closed, Loose],
        backoffMs: 1,
        attemptsMax: 3,
        ...terms,
        async handle({ payload }, { tx }) {
          await tx.insertInto('seen').values(payload).execute();
          await check(payload);
        },
      },
    },
  });

const steps = (key: string, ...numbers: number[]) => numbers.map((n) => ({ key, n }));
const poll = <T>(read: () => T) => expect.poll(read);

let shop: TestServices;
let newPlace: () => Promise<TestPlace>;

async function start(...services: ServiceDefinition[]): Promise<void> {
  shop = await startServices(services, { database: newPlace, env: { LOG_LEVEL: 'silent' } });
  onTestFinished(() => shop.stop());
}
const publish = (type: typeof Opened | typeof Closed | typeof Loose, payloads: z.infer<typeof Step>[]) =>
  shop
    .database('source')
    .transaction()
    .execute((tx) => tx.publish(type, ...payloads));
async function seen(key: string): Promise<number[]> {
  const rows = shop.database<Tables>('sink').selectFrom('seen').select('n').where('key', '=', key);
  return (await rows.orderBy('id').execute()).map(({ n }) => n);
}
const consumer = async () => (await shop.events('sink'))?.consumers[0];
async function operate(service: string, action: string, id: unknown): Promise<number> {
  const init = {
    method: 'POST',
    headers: { 'x-holdfast-key': shop.clusterKey },
    body: JSON.stringify({ id }),
  };
  return (await fetch(`${shop.address(service)}/_holdfast/events/${action}`, init)).status;
}

/** Tests the guarantees of events on the given database (SQLite or PostgreSQL). */
export function defineEventAcceptanceTests(database: () => Promise<TestPlace>): void {
  const test = (name: string, run: () => Promise<void>): void =>
    it(name, () => {
      newPlace = database;
      return run();
    });
  publishing(test);
  failures(test);
  retention(test);
  restores(test);
}

interface Page {
  readonly stream: string;
  readonly mark: string;
  readonly next: number;
  readonly events: readonly { readonly id: string; readonly position: number }[];
}

type Test = (name: string, run: () => Promise<void>) => void;

function publishing(test: Test): void {
  test('delivers what any kind of transaction commits, in order, and nothing else', async () => {
    await start(sink(), source());
    const database = shop.database('source');
    for (const _ of [1, 2]) await shop.client(Source).open({ key: 'a', n: 1 });
    await database.exclusively(async (tx) => void tx.publish(Closed, { key: 'a', n: 2 }));
    const rolledBack = database.transaction().execute(async (tx) => {
      await tx.publish(Opened, { key: 'a', n: -1 });
      throw new Error('no');
    });
    await expect(rolledBack).rejects.toThrow('no');
    const tx = await database.startTransaction().execute();
    const savepoint = await tx.savepoint('s').execute();
    await tx.publish(Opened, { key: 'a', n: -2 });
    await savepoint.rollbackToSavepoint('s').execute();
    await tx.publish(Opened, { key: 'a', n: 3 });
    await tx.commit().execute();
    const many = Array.from({ length: 1_200 }, (_, n) => n);
    await publish(Opened, steps('b', ...many));
    const odd = '"\\ü😀';
    await publish(Opened, steps(odd, 1));
    // On PostgreSQL each of these events has a transaction, and so an fsync, of its own.
    await shop.delivered(150_000);
    expect([await seen('a'), await seen('b'), await seen(odd)]).toEqual([[1, 2, 3], many, [1]]);
  });

  test('refuses a bad event, and the transaction with it', async () => {
    await start(source());
    const transaction = shop.database('source').transaction();
    const refused = (type: object, payload: unknown) =>
      expect(transaction.execute(async (tx) => void tx.publish(type as never, payload))).rejects;
    await refused(Opened, { key: 'a' }).toThrow(/source.opened does not match its schema: n:/);
    await refused(Opened, { key: 'x'.repeat(256), n: 1 }).toThrow('The key of source.opened');
    await refused(Loose, { key: 'x'.repeat(300_000), n: 1 }).toThrow('characters, over');
    await refused(Tagged, { tags: new Set() }).toThrow('tags: JSON cannot represent');
    await refused(defineEvent('source.other', Step), {}).toThrow('list it in its "publishes"');
    expect((await shop.events('source'))?.log?.head).toBe(0);
  });

  test('shares partitions among instances, and refuses to change their number', async () => {
    const counts: [number, number] = [0, 0];
    await start(
      source(),
      source(),
      ...([0, 1] as const).map((i) => sink(() => counts[i]++, { partitions: 4 })),
    );
    const keys = [...'abcdefghijklmnop'];
    const sent: number[] = [];
    await poll(async () => {
      counts.fill(0);
      const n = sent.push(sent.length) - 1;
      await publish(
        Opened,
        keys.map((key) => ({ key, n })),
      );
      await shop.delivered();
      return counts.includes(0);
    }).toBe(false);
    for (const key of keys) expect(await seen(key)).toEqual(sent);
    await expect(shop.start(sink())).rejects.toThrow('in 4 partitions');
  });

  test('runs an effect outside a transaction, in the trace of the publisher', async () => {
    const calls: unknown[] = [];
    const effects = withEvents(defineService({ name: 'sink' }), {
      consumers: {
        mail: {
          on: Opened,
          backoffMs: 1,
          effect({ id, payload }, context) {
            if (calls.push([id, payload.n, currentContext()?.traceId, 'tx' in context]) === 1)
              throw new Error('down');
          },
        },
      },
    });
    await start(source(), effects);
    const traceId = '0af7651916cd43dd8448eb211c80319c';
    const headers = { traceparent: `00-${traceId}-b7ad6b7169203331-01` };
    await fetch(`${shop.address('source')}/open`, { method: 'POST', headers, body: '{"key":"a","n":7}' });
    await shop.delivered();
    expect(calls).toEqual([[expect.any(String), 7, traceId, false], calls[0]]);
  });
}

function failures(test: Test): void {
  test("does not repeat a cursor's version when an operator's command is lost and given again", async () => {
    await start(source(), sink());
    await shop.delivered();
    const database = shop.database('sink');
    const versionsAfterRetry = async (): Promise<unknown> => {
      await database.updateTable('holdfast_event_cursors').set({ version: 7 }).execute();
      expect(await operate('sink', 'retry', 'all')).toBe(200);
      return database.selectFrom('holdfast_event_cursors').select('version').execute();
    };
    expect(await versionsAfterRetry()).not.toEqual(await versionsAfterRetry());
  });

  test('blocks only the key of a poison event, until it is retried or skipped', async () => {
    const poison = new Set([2, 12, 21]);
    await start(
      source(),
      sink(({ n }) => poison.has(n) && Promise.reject(new Error(`bad\0${n}`))),
    );
    await publish(Opened, [
      ...steps('a', 1, 2, 3),
      ...steps('ok', 5),
      ...steps('b', 12, 13),
      ...steps('ok', 6),
    ]);
    await publish(Loose, steps('c', 21, 22));
    await shop.delivered();
    await publish(Closed, [...steps('a', 4), ...steps('ok', 7)]);
    await shop.delivered();
    expect(await Promise.all(['a', 'b', 'c', 'ok'].map(seen))).toEqual([[1], [], [22], [5, 6, 7]]);
    const status = await consumer();
    expect(status).toMatchObject({ dead: 3, waiting: 3, retrying: 0 });
    const [a, b] = status?.deadLetters ?? [];
    expect(a).toMatchObject({ name: 'source.opened', key: 'a', attempts: 3, error: 'bad 2' });
    const metrics = async () =>
      (
        await fetch(`${shop.address('sink')}/metrics`, { headers: { 'x-holdfast-key': shop.clusterKey } })
      ).text();
    await poll(metrics).toMatch(/holdfast_events_parked\{consumer="copy",state="dead"\} 3/);

    poison.clear();
    expect([await operate('sink', 'skip', b?.id), await operate('sink', 'skip', b?.id)]).toEqual([
      200, 404,
    ]);
    expect([await operate('sink', 'retry', 'x'), await operate('sink', 'retry', 'all')]).toEqual([
      400, 200,
    ]);
    await shop.delivered();
    expect(await Promise.all(['a', 'b', 'c'].map(seen))).toEqual([[1, 2, 3, 4], [13], [22, 21]]);
    expect(await consumer()).toMatchObject({ dead: 0, waiting: 0 });
  });

  test('fails only the event whose handler hangs or swallows a failed statement', async () => {
    const odd = withEvents<{ copy: typeof Opened }, Tables>(
      defineService({ name: 'sink', database: { migrations } }),
      {
        consumers: {
          copy: {
            on: Opened,
            attemptsMax: 1,
            timeoutMs: 500,
            async handle({ payload }, { tx }) {
              await tx.insertInto('seen').values(payload).execute();
              if (payload.key === 'hides') await sql`SELECT nothing`.execute(tx).catch(() => {});
              if (payload.key === 'hangs') await new Promise(() => {});
            },
          },
        },
      },
    );
    await start(source(), odd);
    await publish(Opened, [
      ...steps('ok', 1),
      ...steps('hides', 1),
      ...steps('ok', 2),
      ...steps('hangs', 1),
      ...steps('ok', 3),
    ]);
    await shop.delivered();
    expect(await Promise.all(['ok', 'hides', 'hangs'].map(seen))).toEqual([[1, 2, 3], [], []]);
    expect((await consumer())?.deadLetters.map(({ key }) => key)).toEqual(['hides', 'hangs']);
  });
}

function retention(test: Test): void {
  const log = async () => (await shop.events('source'))?.log;

  test('keeps an unread event past its retention, until the consumer reads it or is forgotten', async () => {
    await start(source(20), sink());
    await poll(async () => (await log())?.subscribers).toHaveLength(1);
    await publish(Opened, steps('a', 1));
    await poll(log).toMatchObject({ head: 1, retained: 0 });
    await shop.stop('sink');
    await publish(Opened, steps('a', 2, 3));
    await poll(async () => (await log())?.subscribers[0]?.lagMs).toBeGreaterThan(200);
    expect(await log()).toMatchObject({ retained: 2, subscribers: [{ consumer: 'sink/copy', lag: 2 }] });
    await shop.start(sink());
    await poll(() => seen('a')).toEqual([1, 2, 3]);
    await shop.stop('sink');
    await publish(Opened, steps('a', 4));
    expect(await operate('source', 'forget', 'sink/copy')).toBe(200);
    await poll(log).toMatchObject({ head: 4, retained: 0 });
  });

  test('starts a type that is added to a consumer from its current position', async () => {
    const numbers: number[] = [];
    const reading = (on: (typeof Opened | typeof Closed)[]) =>
      withEvents(defineService({ name: 'sink' }), {
        consumers: { copy: { on, effect: ({ payload }) => numbers.push(payload.n) } },
      });
    await start(source(), reading([Opened]));
    await publish(Closed, steps('a', 1));
    await shop.delivered();
    await shop.stop('sink');
    await publish(Closed, steps('a', 2));
    await shop.start(reading([Opened, Closed]));
    await shop.delivered();
    expect(numbers).toEqual([2]);
  });

  test('starts a new consumer from the oldest event, and starts over when the log is recreated', async () => {
    await start(source());
    await publish(Opened, steps('a', 1, 2));
    await shop.start(sink());
    await shop.delivered();
    await shop.database('source').deleteFrom('holdfast_events').execute();
    await shop.database('source').deleteFrom('holdfast_event_logs').execute();
    await shop.stop('source');
    await shop.start(source());
    await publish(Opened, steps('a', 3));
    await poll(() => seen('a')).toEqual([1, 2, 3]);
  });
}

function restores(test: Test): void {
  const pull = async (more: object = {}): Promise<Page> => {
    const own = { consumer: 'test/pages', names: [Opened.name, Loose.name], part: 0, parts: 1 };
    const body = JSON.stringify({ ...own, stream: '', after: 0, waitMs: 0, ...more });
    await shop.events('source');
    const init = { method: 'POST', headers: { 'x-holdfast-key': shop.clusterKey }, body };
    return (
      await fetch(`${shop.address('source')}/_holdfast/events/v1/feed`, init)
    ).json() as Promise<Page>;
  };

  for (const count of [1, 3, 5]) {
    test(`delivers ${count} later events with new ids after a restore has lost 3`, async () => {
      await start(source(), sink());
      const database = shop.database('source');
      await publish(Opened, steps('a', 1, 2));
      await shop.delivered();
      const backup = await database.selectFrom('holdfast_event_logs').selectAll().executeTakeFirstOrThrow();
      await publish(Opened, steps('a', 3, 4, 5));
      await shop.delivered();
      const before = await pull();
      await shop.stop('sink');
      await database.transaction().execute(async (tx) => {
        await tx.deleteFrom('holdfast_events').where('position', '>', backup.head).execute();
        await tx.updateTable('holdfast_event_logs').set(backup).execute();
      });
      const later = Array.from({ length: count }, (_, n) => 10 + n);
      await publish(Opened, steps('a', ...later));
      const ids = [before, await pull()].flatMap(({ events }) => events.map(({ id }) => id));
      expect(new Set(ids).size).toBe(5 + count);
      await shop.start(sink());
      await poll(() => seen('a')).toEqual([1, 2, 3, 4, 5, ...later]);
      expect(await consumer()).toMatchObject({ lost: 3, position: 2 + count });
    });
  }

  test('handles an event once although its position was lost, and removes old receipts', async () => {
    await start(source(), sink());
    const database = shop.database('source');
    await publish(Opened, steps('a', 1, 2));
    await shop.delivered();
    await shop.stop('sink');
    await database.transaction().execute(async (tx) => {
      await tx.updateTable('holdfast_event_logs').set({ head: 0, stamped: 0, stamp: 0 }).execute();
      await tx.updateTable('holdfast_events').set({ position: 0, stamp: null }).execute();
    });
    await publish(Opened, steps('a', 3));
    await shop.start(sink());
    await poll(() => seen('a')).toEqual([1, 2, 3]);
    const receipts = shop.database('sink').updateTable('holdfast_event_receipts').set({ newest: 0 });
    const last = sql`SELECT uid FROM holdfast_events ORDER BY id DESC LIMIT 1`;
    const [{ uid }] = (await last.execute(database)).rows;
    await receipts.where('ids', '<>', uid).execute();
    await shop.stop('sink');
    await shop.start(sink());
    await poll(() =>
      shop.database('sink').selectFrom('holdfast_event_receipts').select('ids').execute(),
    ).toEqual([{ ids: uid }]);
  });

  test('ends a page at its size limit, and continues with the next event', async () => {
    await start(source());
    await publish(Loose, steps('x'.repeat(250_000), ...Array.from({ length: 12 }, (_, n) => n)));
    const { stream, mark, next, events } = await pull();
    expect([events.length, next]).toEqual([9, 9]);
    expect((await pull({ stream, mark, after: next })).events.map(({ position }) => position)).toEqual([
      10, 11, 12,
    ]);
  });
}
