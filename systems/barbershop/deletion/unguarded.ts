import type { Database } from 'holdfast';
import type { Guard } from 'holdfast/transactions';

/** For code that uses a service's tables where no deletion runs, such as a benchmark. */
export const noOpDeletionGuard = <Tables>(database: Database<Tables>): Guard<Tables> => ({
  wait: async () => {},
  check: async () => {},
  read: (read) => read(),
  write: (_keys, work) => database.transaction().execute(work),
});
