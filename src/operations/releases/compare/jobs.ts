import type { DeclaredQueue, DeclaredService } from '../declarations/wire.ts';
import {
  addedEntries,
  breakingChange,
  getOwnRecordValue,
  type ReleaseChange,
  warningReleaseChange,
} from './change.ts';
import { compareValueSchemas } from './values.ts';

export function compareDeclaredQueues(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
): ReleaseChange[] {
  const added = addedEntries(before.queues, after.queues);

  return Object.entries(before.queues).flatMap(([name, old]) => {
    const id = `${old.kind}:${service}.${name}`;
    const current = getOwnRecordValue(after.queues, name);
    if (current === undefined) {
      const successors = added.filter(([, { kind }]) => kind === old.kind).map(([each]) => each);
      return describeRemoval(id, name, old, successors);
    }
    if (current.kind !== old.kind)
      return breakingChange(
        id,
        `It becomes a ${current.kind}, which cannot run what is stored.`,
        `Give the ${current.kind} another name.`,
      );

    return [
      ...compareValueSchemas({
        id,
        flow: 'storedMessage',
        name: 'payload',
        writer: old.payload,
        reader: current.payload,
      }),
      ...compareValueSchemas({
        id,
        flow: 'newMessage',
        name: 'payload',
        writer: current.payload,
        reader: old.payload,
      }),
      ...(old.result === undefined
        ? []
        : compareValueSchemas({
            id,
            flow: 'keptResult',
            name: 'result',
            writer: old.result,
            reader: current.result,
          })),
    ];
  });
}

function describeRemoval(
  id: string,
  name: string,
  { kind }: DeclaredQueue,
  successors: readonly string[],
): ReleaseChange {
  const rename = `If it was renamed to ${successors.join(' or ')}, give that formerName: '${name}'.`;
  if (kind === 'job') {
    const keep = 'Stop enqueuing it first, and remove its handler when `holdfast jobs ls` shows none.';
    return breakingChange(
      id,
      'It is gone, so its stored jobs would never run.',
      successors.length > 0 ? `${rename} Otherwise: ${keep}` : keep,
    );
  }

  if (successors.length > 0)
    return breakingChange(
      id,
      'It is gone, and a new schedule would run beside it during the rollout.',
      rename,
    );
  return warningReleaseChange(
    id,
    'It is removed, so an unfinished run stays without a handler.',
    'Cancel that with `holdfast jobs cancel`.',
  );
}
