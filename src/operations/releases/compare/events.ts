import type {
  DeclaredConsumer,
  DeclaredSchema,
  DeclaredService,
  RecordByName,
} from '../declarations/wire.ts';
import {
  addedEntries,
  breakingChange,
  getOwnRecordValue,
  type ReleaseChange,
  warningReleaseChange,
} from './change.ts';
import { compareValueSchemas } from './values.ts';

export function compareDeclaredConsumers(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  const added = addedEntries(before.consumers, after.consumers);

  return Object.entries(before.consumers).flatMap(([name, old]) => {
    const id = `consumer:${service}.${name}`;
    const current = getOwnRecordValue(after.consumers, name);
    if (current !== undefined) return compareConsumer(id, old, current);

    const successors = added.filter(([, { source }]) => source === old.source).map(([each]) => each);
    if (successors.length > 0) {
      const problem = `It is gone, and ${successors.join(' or ')} would handle every retained event again.`;
      return breakingChange(id, problem, `If it was renamed, give it formerName: '${name}'.`);
    }
    return breakingChange(
      id,
      `It is removed, so its unread events are never handled, and ${old.source} keeps them forever.`,
      `Accept this, and after the rollout run: npx holdfast events forget ${old.source} ${service}/${name}`,
    );
  });
}

function compareConsumer(id: string, old: DeclaredConsumer, current: DeclaredConsumer): ReleaseChange[] {
  if (old.source !== current.source || old.partitions !== current.partitions) {
    const problem =
      `It has read ${old.source} in ${old.partitions} partitions, so the service would refuse to start ` +
      `with ${current.source} in ${current.partitions}.`;
    return [
      breakingChange(
        id,
        problem,
        'Restore that. A consumer with a new name may differ, and starts from the oldest event.',
      ),
    ];
  }

  const dropped = addedEntries(current.events, old.events).map(([event]) =>
    breakingChange(
      id,
      `It no longer handles ${event}: unread ones are skipped, and parked ones fail.`,
      'Keep the type in "on" until none is left.',
    ),
  );
  const gained = addedEntries(old.events, current.events).map(([event]) =>
    warningReleaseChange(
      id,
      `Its old instances skip ${event} during the rollout.`,
      'If none may be missed, publish it in a later release, or give it a consumer of its own.',
    ),
  );
  return [...dropped, ...gained];
}

/** Compares the payloads of each event, in both directions, between its producer and its consumers. */
export function compareDeclaredEvents(
  before: readonly DeclaredService[],
  after: readonly DeclaredService[],
): ReleaseChange[] {
  const oldWriters = schemasByEvent(before.map(({ publishes }) => publishes));
  const newWriters = schemasByEvent(after.map(({ publishes }) => publishes));
  const oldReaders = schemasByEvent(before.flatMap(consumedBy));
  const newReaders = schemasByEvent(after.flatMap(consumedBy));

  return [...new Set([...oldWriters.keys(), ...oldReaders.keys()])].flatMap((event) => {
    const id = `event:${event}`;
    // The producer or consumer may be in another project. It is then assumed to have this project's old
    // schema.
    const [oldWriter] = oldWriters.get(event) ?? oldReaders.get(event) ?? [];
    const [newWriter] = newWriters.get(event) ?? [];
    const stored = (newReaders.get(event) ?? [newWriter]).flatMap((reader) =>
      compareValueSchemas({ id, flow: 'storedMessage', name: 'payload', writer: oldWriter, reader }),
    );
    if (newWriter === undefined) {
      const isAbandoned = oldWriters.has(event) && newReaders.has(event);
      const problem = 'It is no longer published, and a consumer still waits for it.';
      return isAbandoned
        ? [...stored, warningReleaseChange(id, problem, 'Publish it until no consumer needs it.')]
        : stored;
    }

    const fresh = (oldReaders.get(event) ?? [oldWriter]).flatMap((reader) =>
      compareValueSchemas({ id, flow: 'newMessage', name: 'payload', writer: newWriter, reader }),
    );
    return [...stored, ...fresh];
  });
}

const consumedBy = ({ consumers }: DeclaredService): RecordByName<DeclaredSchema>[] =>
  Object.values(consumers).map(({ events }) => events);

function schemasByEvent(lists: readonly RecordByName<DeclaredSchema>[]): Map<string, DeclaredSchema[]> {
  const groups = Map.groupBy(lists.flatMap(Object.entries), ([event]) => event);
  return new Map([...groups].map(([event, entries]) => [event, entries.map(([, schema]) => schema)]));
}
