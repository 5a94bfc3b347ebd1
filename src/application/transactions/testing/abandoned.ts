/** 0.9.0 ran these transactions to write `testdata/abandoned-0.9.0.*.sql`, with its clock set back. */
import { z } from 'zod';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { defineSaga, defineTwoPhaseCommit } from '../index.ts';

const decline = () => {
  throw new HoldfastError('aborted', 'Declined.');
};

/** With `isBroken`, a compensation, a final step and a commit fail, so that each can be abandoned. */
export function shopWithAbandonedTransactions(isBroken: boolean) {
  const note =
    (what: string) =>
    async ({ tx, input }) => {
      const fails = ['refund', 'ship', 'commit'].includes(what) || input === `stops at ${what}`;
      if (isBroken && fails) throw new Error('Broken.');
      await tx.insertInto('notes').values({ input, what }).execute();
    };

  const held = (name: string) =>
    defineSaga(name, z.string()).local('hold', { run: note('hold'), compensate: note('free') });
  const pay = { run: note('pay'), compensate: note('refund') };
  const payment = defineSaga('payment', z.string()).local('pay', pay);
  const ship = () => {
    if (isBroken) throw new Error('Broken.');
  };

  const transactions = {
    refund: held('refund').local('pay', pay).local('close', { run: decline }),
    parent: held('parent').child('payment', { saga: payment }).local('close', { run: decline }),
    shipment: held('shipment').step('ship', { run: ship, attemptsMax: 1 }),
    transfer: defineTwoPhaseCommit('transfer', { input: z.string(), participants: ['shop'] }),
  };
  const actions = { transfer: { keys: (input) => [input], commit: note('commit') } };

  return { migrations: ['CREATE TABLE notes (input TEXT, what TEXT)'], transactions, actions };
}
