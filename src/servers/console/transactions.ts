import type { FastifyInstance } from 'fastify';
import type { HeldLocks, TransactionDetails } from '../../application/transactions/index.ts';
import { locksPath, transactionsPath } from '../../foundation/std/index.ts';
import type { AuditLogRecorder } from './audit.ts';
import type { InstanceClient } from './instance-client.ts';

export type ListedTransaction = TransactionDetails & { readonly service: string };

export interface TransactionList {
  readonly transactions: readonly ListedTransaction[];
  readonly locks: readonly (HeldLocks & { readonly service: string })[];
  /** An error message by the name of each service that did not respond. */
  readonly problems: Readonly<Record<string, string>>;
}

export function addTransactionRoutes(
  app: FastifyInstance,
  client: InstanceClient,
  audit: AuditLogRecorder,
): void {
  app.get<{ Querystring: { state?: string } }>('/api/transactions', async ({ query: { state } }) => {
    const problems: Record<string, string> = {};
    const query = state ? `?${new URLSearchParams({ state })}` : '';
    const [transactions, locks] = await Promise.all([
      client.gather<TransactionDetails>('transactions.stuck', transactionsPath + query, problems),
      client.gather<HeldLocks>('transactions.lock', locksPath, problems),
    ]);
    const rank = (each: TransactionDetails): number => Number(each.state === 'stuck');
    transactions.sort((a, b) => rank(b) - rank(a) || b.createdMs - a.createdMs);
    return { transactions, locks, problems } satisfies TransactionList;
  });
  type ById = { Params: { service: string; id: string } };
  const one = '/api/transactions/:service/:id(^[0-9a-f]+$)';
  app.get<ById>(one, ({ params: { service, id } }) => client.any(service, `${transactionsPath}/${id}`));
  for (const action of ['retry', 'cancel', 'skip', 'abort', 'release']) {
    app.post<ById>(`${one}/${action}`, async ({ params: { service, id }, body, ip }) => {
      const path = `${action === 'release' ? locksPath : transactionsPath}/${id}/${action}`;
      return audit(`transactions ${action} ${id}`, ip, client.any(service, path, body ?? {}));
    });
  }
}
