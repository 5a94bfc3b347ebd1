import { implement } from 'holdfast/api';
import { Mail, OrderPaid } from './contracts.ts';

export default implement(Mail, {
  database: { migrations: ['CREATE TABLE mails (number {id}, id TEXT, email TEXT, cents INTEGER)'] },
  consumers: {
    receipts: {
      on: OrderPaid,
      handle: ({ payload }, { tx }) => tx.insertInto('mails').values(payload).execute(),
    },
  },
  handlers: {
    async inbox({ email }, { database }) {
      const mails = database.selectFrom('mails').select('id').where('email', '=', email).orderBy('number');
      return (await mails.execute()).map(({ id }) => `Order ${id} is paid.`);
    },
  },
});
