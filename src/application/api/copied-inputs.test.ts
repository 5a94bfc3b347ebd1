import { randomUUID } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineEvent } from '../events/index.ts';
import { defineJob } from '../jobs/index.ts';
import { defineSaga } from '../transactions/index.ts';
import { defineApi, implement } from './index.ts';
import { repeatedTransformWarnings } from './server/repeated-transforms.ts';
import { startServices } from './testing/index.ts';

const senders = {
  saga: (value, { sagas }) => sagas.saga.run(value),
  call: (value, { bank }) => bank.take(value),
  event: (value, { database }, { Placed }) =>
    database.transaction().execute((tx) => tx.publish(Placed, value)),
  job: (value, { database }, { Ship }) => database.enqueue(Ship, value),
};

/** Sends `pick(input)` from a handler whose input has that schema. Returns what arrived, or the refusal. */
async function passOn(receiver, Input, given, pick) {
  const types = { Placed: defineEvent('shop.placed', Input), Ship: defineJob('ship', Input) };
  const Bank = defineApi('bank', { take: { input: Input } });
  const Shop = defineApi('shop', { buy: { input: Input } });
  const outcomes = [];
  const receive = (value) => void outcomes.push(JSON.parse(JSON.stringify(value)));
  const effect = ({ payload }) => receive(payload);

  await using app = await startServices([
    implement(Bank, { handlers: { take: receive } }),
    implement(Shop, {
      uses: { bank: Bank },
      sagas: { saga: defineSaga('saga', Input).step('take', { run: ({ input }) => receive(input) }) },
      publishes: [types.Placed],
      consumers: { book: { on: types.Placed, effect } },
      jobs: { ship: { on: types.Ship, effect } },
      handlers: {
        async buy(input, context) {
          const value = await pick(input);
          await senders[receiver](value, context, types).catch((error) => receive(error.message));
        },
      },
    }),
  ]);
  await app.client(Shop).buy(given);
  await app.delivered();
  await app.runJobs();
  expect(outcomes).toHaveLength(1);
  return outcomes[0];
}

const of = (value) => z.object({ value });
const copy = (input) => ({ ...input });
const twice = expect.stringMatching(/value: [cw]ould pass through the same transform twice/);

const Cents = z.number().transform((euros) => euros * 100);
const Moment = z.codec(z.iso.datetime(), z.instanceof(Temporal.Instant), {
  decode: (text) => Temporal.Instant.from(text),
  encode: String,
});
const Due = z.iso.date().transform((text) => Temporal.PlainDate.from(text.slice(0)).add({ days: 30 }));
const roundTime = '2030-01-02T10:00:00.120Z';

describe.each(Object.keys(senders))("a %s that shares a transform with the handler's input", (receiver) => {
  it.each([
    ['a copy', Cents, 5, copy],
    ['a sum', Cents, 5, ({ value }) => ({ value: value + 1 })],
    [
      'a copy that the transform would cap',
      z.number().transform((euros) => Math.min(euros * 100, 900)),
      5,
      copy,
    ],
    [
      'a Temporal value that is derived from the result',
      Due,
      '2030-01-01',
      ({ value }) => ({ value: value.add('P1D') }),
    ],
    ['the text of a Temporal result', Due, '2030-01-01', ({ value }) => ({ value: String(value) })],
  ])('refuses %s', async (_, schema, value, pick) => {
    expect(await passOn(receiver, of(schema), { value }, pick)).toEqual(twice);
  });

  it.each([
    ['the text of an instant', Moment, roundTime, () => ({ value: roundTime }), '2030-01-02T10:00:00.12Z'],
    [
      'a new instant',
      Moment,
      roundTime,
      ({ value }) => ({ value: value.add('PT1H') }),
      '2030-01-02T11:00:00.12Z',
    ],
    ['the text of a number', z.string().transform(Number), '1', () => ({ value: '7' }), 7],
    [
      'a copy that the transform leaves as it is',
      z.string().transform((text) => text.trim()),
      ' a',
      copy,
      'a',
    ],
  ])('accepts %s', async (_, schema, value, pick, arrived) => {
    expect(await passOn(receiver, of(schema), { value }, pick)).toEqual({ value: arrived });
  });

  it('refuses a result that a catch would replace', async () => {
    const schema = z
      .string()
      .transform((euros) => Number(euros) * 100)
      .catch(null);
    expect(await passOn(receiver, of(schema), { value: '5' }, copy)).toEqual(twice);
  });
});

describe.each(['saga', 'call'])("a %s whose shared transform stamps the handler's input", (receiver) => {
  const nextMillisecond = () => new Promise((resolve) => setTimeout(resolve, 2));

  it.each([
    ['a random id', randomUUID],
    ['the time', Date.now],
  ])('accepts a copy and a new value with %s', async (_, stamp) => {
    const Stamped = of(z.number()).transform((fields) => ({ ...fields, stamp: stamp() }));
    const laterCopy = (input) => nextMillisecond().then(() => copy(input));

    expect(await passOn(receiver, Stamped, { value: 1 }, laterCopy)).toMatchObject({ value: 1 });
    expect(await passOn(receiver, Stamped, { value: 1 }, () => ({ value: 2 }))).toMatchObject({ value: 2 });
  });
});

it.each(['saga', 'call'])('lets a %s normalize a new text, but not extend one again', async (receiver) => {
  const Email = of(z.string().transform((text) => text.toLowerCase()));
  const Tagged = of(z.string().transform((text) => `#${text}`));

  expect(await passOn(receiver, Email, { value: 'A' }, () => ({ value: 'Bob' }))).toEqual({ value: 'bob' });
  expect(await passOn(receiver, Tagged, { value: 'a' }, copy)).toEqual(twice);
});

it("transforms a new value that a step sends, although the handler's input has the transform", async () => {
  const Bank = defineApi('bank', { take: { input: of(Cents), output: z.number() } });
  const Shop = defineApi('shop', { buy: { input: of(Cents), output: z.any() } });
  const saga = defineSaga('saga').step('take', { run: ({ bank }) => bank.take({ value: 3 }) });
  await using app = await startServices([
    implement(Bank, { handlers: { take: ({ value }) => value } }),
    implement(Shop, {
      uses: { bank: Bank },
      sagas: { saga },
      handlers: { buy: (_, { sagas }) => sagas.saga.run() },
    }),
  ]);

  expect(await app.client(Shop).buy({ value: 5 })).toEqual({ take: 300 });
});

it('does not warn of a shared codec from text to an instant', () => {
  const api = defineApi('shop', { buy: { input: of(Moment) } });
  expect(repeatedTransformWarnings(api, { publishes: [defineEvent('shop.paid', of(Moment))] })).toEqual([]);
});
