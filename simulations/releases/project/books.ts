import { implement } from 'holdfast';
import { Books, Sold } from './contracts.ts';

export default implement(Books, {
  database: { migrations: ['CREATE TABLE ledger (id TEXT NOT NULL, cents INTEGER NOT NULL)'] },
  consumers: {
    tally: {
      on: Sold,
      handle: ({ payload: { id, cents } }, { tx }) =>
        tx.insertInto('ledger').values({ id, cents }).execute(),
    },
  },
  handlers: {
    async total(_, { database }) {
      const rows = await database.selectFrom('ledger').select('cents').execute();
      return rows.reduce((sum, { cents }) => sum + cents, 0);
    },
  },
});
