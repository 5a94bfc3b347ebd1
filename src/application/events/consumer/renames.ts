import { HoldfastError } from '../../../foundation/std/index.ts';
import type { ResolvedConsumerConfig } from '../options.ts';
import { eventTables } from '../schema.ts';
import type { PartitionWorkerDependencies } from './worker.ts';

/**
 * Throws `failed_precondition` if a consumer would handle events again: a new one looks like a renamed stored
 * one, or a `formerName` would abandon the position that is stored under the current name.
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

  for (const { name, currentName, source, isDeclaredNew } of plans) {
    if (unclaimed.some(({ consumer }) => consumer === currentName)) {
      const text =
        `The consumer ${currentName} already has a position of its own, and would handle events again ` +
        `from that of ${name}. Remove its formerName.`;
      throw new HoldfastError('failed_precondition', text);
    }

    const isNew = !stored.some(({ consumer }) => consumer === name);
    const replaced = unclaimed.filter((row) => row.source === source).map(({ consumer }) => consumer);
    if (!isNew || isDeclaredNew || replaced.length === 0) continue;

    // Only the developer knows which of them was renamed, and another one's position would repeat events.
    const choices = replaced.map((consumer) => `formerName: '${consumer}'`).join(' or ');
    const gone = `${replaced.join(' and ')} ${replaced.length === 1 ? 'is' : 'are'} gone`;
    throw new HoldfastError(
      'failed_precondition',
      `The consumer ${currentName} has no position, and ${gone}. ` +
        `If that is a rename, give it the old name with ${choices}, ` +
        `or it would handle the events of ${source} again. ` +
        `If it is new, give it formerName: '${currentName}'.`,
    );
  }
}
