import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { eventTables } from '../schema.ts';
import type { PartitionWorkerDependencies } from './worker.ts';

/**
 * Warns if a new consumer looks like a renamed stored one, because it will handle all retained events again.
 * Throws `failed_precondition` if a `formerName` would make a consumer abandon the position that is stored
 * under its current name.
 */
export async function checkConsumerRenames(
  plans: readonly ResolvedConsumerConfig[],
  { service, scope }: PartitionWorkerDependencies,
): Promise<void> {
  const stored = await eventTables(scope.database)
    .selectFrom('holdfast_event_cursors')
    .select(['consumer', 'source'])
    .where((eb) => eb.and({ service, part: 0 }))
    .orderBy('consumer')
    .execute();
  const unclaimed = stored.filter(({ consumer }) => !plans.some(({ name }) => name === consumer));

  for (const { name, currentName, source } of plans) {
    if (unclaimed.some(({ consumer }) => consumer === currentName)) {
      const text =
        `The consumer ${currentName} already has a position of its own, and would handle events again ` +
        `from that of ${name}. Remove its formerName.`;
      throw new HoldfastError('failed_precondition', text);
    }

    const isNew = !stored.some(({ consumer }) => consumer === name);
    const replaced = unclaimed.filter((row) => row.source === source).map(({ consumer }) => consumer);
    if (!isNew || replaced.length === 0) continue;

    scope.log.warn(
      `The new consumer ${currentName} starts from the oldest event of ${source}, and ` +
        `${replaced.join(', ')} is gone. If that is a rename, events are handled twice: a renamed ` +
        'consumer needs a formerName, which `holdfast diff` checks before a release.',
    );
  }
}
