import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, describe, expect, it } from 'vitest';
import { simulate } from '../../../operations/scenario/index.ts';
import { every, OrdersApi, timedOrdersFixture, timerWork, weekly } from '../testing/fixtures/timers.ts';

const reportFolder = mkdtempSync(`${tmpdir()}/holdfast-pages-`);
afterAll(() => rmSync(reportFolder, { recursive: true }));

async function findingsOf(service, faults, accept = {}) {
  const { exploration } = await simulate({
    services: [service],
    workload: ({ client }) => client(OrdersApi).place(),
    externals: {
      'https://pay.example.com': () => new Response(),
      'https://mail.example.com': () => new Response(),
    },
    seeds: 0,
    faults,
    accept,
    reportFolder,
  }).catch((error) => (error.exploration ? error : Promise.reject(error)));

  return Object.groupBy(exploration.findings, ({ severity }) => severity);
}

describe.each([2_000, 20_000])('a timer with a period of %i ms', (periodMs) => {
  const serviceThat = (work, onError) => timedOrdersFixture(every(periodMs), timerWork[work], onError);

  it.each([
    ['it stores a refused payment as done', 'payUnchecked', 'external', 'pay.example.com'],
    ['a crash loses its payment', 'claimThenPay', 'crash', 'pay.example.com'],
    ['a crash loses the mail about a call', 'claimThenMail', 'crash', 'mail.example.com'],
    ['two instances can credit one order', 'creditUnclaimed', 'pause', 'accounts.cents'],
  ])('fails if %s', async (_, work, fault, place) => {
    const { failure } = await findingsOf(serviceThat(work), [fault]);
    expect(failure).toMatchObject([{ differsIn: [place] }]);
  });

  it('fails if it does not catch an error', async () => {
    const service = serviceThat('claimThenMail', (error) => Promise.reject(error));
    expect((await findingsOf(service, ['external'])).failure).toMatchObject([{ check: 'exception' }]);
  });

  it('only warns if a crash loses a reminder', async () => {
    const { failure, warning } = await findingsOf(serviceThat('claimThenRemind'), ['crash']);
    expect(failure).toBeUndefined();
    expect(warning).toContainEqual(expect.objectContaining({ differsIn: ['mail.example.com'] }));
  });

  it.each([
    ['it repeats a payment under one key', 'payThenReport', ['crash', 'commit', 'external']],
    ['its next run finishes an order that arrived between its steps', 'twoSteps', []],
  ])('passes if %s', async (_, work, faults) => {
    expect((await findingsOf(serviceThat(work), faults)).failure).toBeUndefined();
  });
});

it('reaches a run that is several timeouts away', async () => {
  const { failure } = await findingsOf(timedOrdersFixture(weekly, timerWork.claimThenMail), ['crash']);
  expect(failure).toMatchObject([{ id: 'crash:the-timer-of-orders:mail.example.com' }]);
});

it('reports a lost payment behind an accepted difference', async () => {
  const service = timedOrdersFixture(every(20_000), timerWork.claimThenPayAndCredit);
  const accept = { 'crash:the-timer-of-orders:accounts.cents': 'It is known.' };
  const { failure } = await findingsOf(service, ['crash'], accept);
  expect(failure).toMatchObject([{ differsIn: ['pay.example.com'] }]);
});
