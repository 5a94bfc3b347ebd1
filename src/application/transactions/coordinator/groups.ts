import { storedKeyOf } from '../../background/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import type { TransactionDefinition } from '../define.ts';
import { currentInputOf } from './plan.ts';

/** Returns the saga's group as the log stores it. Throws if the definition's function gives none. */
export async function groupOf(
  definition: TransactionDefinition,
  record: TransactionRecord,
): Promise<string> {
  if (definition.group === undefined) return '';

  const input = await currentInputOf(definition, record);
  return storedKeyOf(`The group of ${definition.name}`, definition.group(input as never));
}

/** Like `groupOf`, for a saga that cannot be refused any more. It is empty if the input gives none. */
export const storedGroupOf = (
  definition: TransactionDefinition | undefined,
  record: TransactionRecord,
): Promise<string> =>
  definition === undefined ? Promise.resolve('') : groupOf(definition, record).catch(() => '');
