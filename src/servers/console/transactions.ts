import type { FastifyInstance } from 'fastify';
import type { TransactionDetails } from '../../application/transactions/index.ts';
import { describeError, HoldfastError, transactionsPath } from '../../foundation/std/index.ts';
import { ask, type ProcessRow } from '../../operations/control/index.ts';
import type { Audit } from './audit.ts';
import { readOnlyText } from './deployed.ts';
import { limits } from './limits.ts';

export type ListedTransaction = TransactionDetails & { readonly service: string };

export interface TransactionList {
  readonly transactions: readonly ListedTransaction[];
  /** A sentence for each coordinator that did not respond. */
  readonly problems: readonly string[];
}

export interface TransactionParts {
  /** The services that coordinate transactions. */
  coordinators(): Iterable<string>;
  processesOf(service: string): readonly ProcessRow[];
  readonly clusterKey: string | undefined;
  readonly audit: Audit;
  readonly isReadOnly?: boolean;
}

export function addTransactions(app: FastifyInstance, parts: TransactionParts): void {
  const { coordinators, processesOf, clusterKey: key = '', audit } = parts;
  const send = async <Response>(service: string, path: string, body?: unknown): Promise<Response> => {
    if (body !== undefined && parts.isReadOnly) throw new HoldfastError('permission_denied', readOnlyText);
    const { host, port } = processesOf(service).find(({ state }) => state === 'ready') ?? {};
    if (port === undefined) throw new HoldfastError('unavailable', `No instance of ${service} is ready.`);
    return ask({ host, port, key, path: transactionsPath + path, body, waitMs: limits.lookTimeoutMs });
  };
  app.get<{ Querystring: { state?: string } }>('/api/transactions', async ({ query: { state } }) => {
    const problems: string[] = [];
    const lists = [...coordinators()].map((service) =>
      send<TransactionDetails[]>(service, state ? `?${new URLSearchParams({ state })}` : '').then(
        (list) => list.map((each) => ({ service, ...each })),
        (error: unknown) => void problems.push(`${service}: ${describeError(error)}`),
      ),
    );
    const rank = (each: TransactionDetails): number => Number(each.state === 'stuck');
    const transactions = (await Promise.all(lists)).flatMap((list) => list ?? []);
    transactions.sort((a, b) => rank(b) - rank(a) || b.createdMs - a.createdMs);
    return { transactions, problems } satisfies TransactionList;
  });
  type ById = { Params: { service: string; id: string } };
  const one = '/api/transactions/:service/:id(^[0-9a-f]+$)';
  app.get<ById>(one, ({ params: { service, id } }) => send(service, `/${id}`));
  for (const action of ['retry', 'cancel']) {
    app.post<ById>(`${one}/${action}`, async ({ params: { service, id }, ip }) => {
      const sent = send(service, `/${id}/${action}`, {});
      const outcome = await sent.then(
        () => 'accepted',
        (error: unknown) => `refused: ${describeError(error)}`,
      );
      audit.write({ action: `transactions ${action} ${id}`, outcome, from: ip });
      return sent;
    });
  }
}
