import type { FastifyInstance } from 'fastify';
import type { HeldLocks, TransactionDetails } from '../../application/transactions/index.ts';
import { describeError, HoldfastError, locksPath, transactionsPath } from '../../foundation/std/index.ts';
import { ask, type ProcessRow } from '../../operations/control/index.ts';
import type { Audit } from './audit.ts';
import { readOnlyText } from './deployed.ts';
import { limits } from './limits.ts';

export type ListedTransaction = TransactionDetails & { readonly service: string };

export interface TransactionList {
  readonly transactions: readonly ListedTransaction[];
  readonly locks: readonly (HeldLocks & { readonly service: string })[];
  /** A sentence for each service that did not respond. */
  readonly problems: readonly string[];
}

export interface TransactionParts {
  /** The services that have a metric whose name begins like this. */
  servicesWith(metric: string): Iterable<string>;
  processesOf(service: string): readonly ProcessRow[];
  readonly clusterKey: string | undefined;
  readonly audit: Audit;
  readonly isReadOnly?: boolean;
}

export function addTransactions(app: FastifyInstance, parts: TransactionParts): void {
  const { servicesWith, processesOf, clusterKey: key = '', audit } = parts;
  const send = async <Response>(service: string, path: string, body?: unknown): Promise<Response> => {
    if (body !== undefined && parts.isReadOnly) throw new HoldfastError('permission_denied', readOnlyText);
    const { host, port } = processesOf(service).find(({ state }) => state === 'ready') ?? {};
    if (port === undefined) throw new HoldfastError('unavailable', `No instance of ${service} is ready.`);
    return ask({ host, port, key, path, body, waitMs: limits.lookTimeoutMs });
  };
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
      const outcome = await sent.then(
        () => 'accepted',
        (error: unknown) => `refused: ${describeError(error)}`,
      );
      audit.write({ action: `transactions ${action} ${id}`, outcome, from: ip });
      return sent;
    });
  }
}
