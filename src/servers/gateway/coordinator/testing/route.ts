import { defineSaga, defineTransactionRoute } from '../../../../application/transactions/index.ts';

const nap = defineSaga<number>('nap').sleep('nap', ({ input }) => input);

export default defineTransactionRoute({
  transactions: [nap],
  start: ({ params }) => ({ transaction: nap, input: Number(params.ms) }),
  mayCancel: ({ user }) => user?.id === 'admin',
});
