import * as z from 'zod';
import { type Endpoint, internalEndpoint } from '../../service/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import { parseWireValue, transactionEndpointPaths } from '../wire.ts';
import type { TransactionCoordinator } from './coordinator.ts';
import { hashTransactionKey, routeKeyOf, type TransactionLog } from './log.ts';

const KeyQuery = z.object({ key: z.string(), user: z.string().optional() });
const SearchQuery = z.union([z.object({ id: z.string().regex(/^[0-9a-f]{1,32}$/) }), KeyQuery]);

/**
 * Finds transactions by the start of an id, or by an idempotency key. No other endpoint shows their inputs,
 * so this one is for operators alone.
 */
export function searchEndpoint(coordinator: TransactionCoordinator, names: readonly string[]): Endpoint {
  const { log } = coordinator;

  return internalEndpoint('GET', `${transactionEndpointPaths.transactions}/search`, async ({ query }) => {
    const search = parseWireValue(SearchQuery, query);
    const records = await ('id' in search ? log.findByIdPrefix(search.id) : findByKey(log, names, search));
    return Promise.all(
      records.map(async (record) => ({ ...(await coordinator.details(record)), input: record.input })),
    );
  });
}

/** The log holds only a hash of the key and the transaction's name, so each name is tried. */
async function findByKey(
  log: TransactionLog,
  names: readonly string[],
  { key, user }: z.output<typeof KeyQuery>,
): Promise<TransactionRecord[]> {
  const keys = [key, routeKeyOf(user, key)];
  const hashes = names.flatMap((name) => keys.map((each) => hashTransactionKey(name, each)));
  const records = await Promise.all(hashes.map((hash) => log.findByKey(hash)));
  return records.filter((record) => record !== undefined);
}
