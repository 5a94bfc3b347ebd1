import type { FastifyInstance } from 'fastify';
import type { HeldLocks, TransactionDetails } from '../../application/transactions/index.ts';
import { describeError, locksPath, transactionsPath } from '../../foundation/std/index.ts';
import { type OperatingParts, senderOf } from './operating.ts';

export type ListedTransaction = TransactionDetails & { readonly service: string };

export interface TransactionList {
  readonly transactions: readonly ListedTransaction[];
  readonly locks: readonly (HeldLocks & { readonly service: string })[];
  /** A sentence for each service that did not respond. */
  readonly problems: readonly string[];
}

export function addTransactions(app: FastifyInstance, parts: OperatingParts): void {
  const { servicesWith } = parts;
  const send = senderOf(parts);
  app.get<{ Querystring: { state?: string } }>('/api/transactions', async ({ query: { state } }) => {
    const problems: string[] = [];
    const gather = async <Item>(metric: string, path: string): Promise<(Item & { service: string })[]> => {
      const lists = [...servicesWith(metric)].map((service) =>
        send<Item[]>(service, path).then(
          (list) => list.map((each) => ({ service, ...each })),
          (error: unknown) => void problems.push(`${service}: ${describeError(error)}`),
        ),
      );
      return (await Promise.all(lists)).flatMap((list) => list ?? []);
    };
    const query = state ? `?${new URLSearchParams({ state })}` : '';
    const [transactions, locks] = await Promise.all([
      gather<TransactionDetails>('transactions.stuck', transactionsPath + query),
      gather<HeldLocks>('transactions.lock', locksPath),
    ]);
    const rank = (each: TransactionDetails): number => Number(each.state === 'stuck');
    transactions.sort((a, b) => rank(b) - rank(a) || b.createdMs - a.createdMs);
    return { transactions, locks, problems: [...new Set(problems)] } satisfies TransactionList;
  });
  type ById = { Params: { service: string; id: string } };
  const one = '/api/transactions/:service/:id(^[0-9a-f]+$)';
  app.get<ById>(one, ({ params: { service, id } }) => send(service, `${transactionsPath}/${id}`));
  for (const action of ['retry', 'cancel', 'skip', 'abort', 'release']) {
    app.post<ById>(`${one}/${action}`, async ({ params: { service, id }, body, ip }) => {
      const sent = send(
        service,
        `${action === 'release' ? locksPath : transactionsPath}/${id}/${action}`,
        body ?? {},
      );
      return parts.audit.record(`transactions ${action} ${id}`, ip, sent);
    });
  }
}
