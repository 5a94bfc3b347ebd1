import type { DeclaredRelease, DeclaredService } from '../declarations/wire.ts';
import { breakingChange, getOwnRecordValue, type ReleaseChange, warningReleaseChange } from './change.ts';
import { compareDeclaredConsumers, compareDeclaredEvents } from './events.ts';
import { compareDeclaredQueues } from './jobs.ts';
import { compareDeclaredMigrations } from './migrations.ts';
import { compareDeclaredOperations } from './operations.ts';
import { compareDeclaredSagas, compareParticipantActions } from './sagas.ts';

const comparisons = [
  compareDeclaredOperations,
  compareDeclaredConsumers,
  compareDeclaredQueues,
  compareDeclaredSagas,
  compareParticipantActions,
];

/**
 * Returns the changes that break something when release `after` replaces `before`, runs beside it, or is
 * rolled back to it. Migrations for PostgreSQL are replayed on the PGlite that `projectFolder` has installed.
 */
export async function compareReleases(
  before: DeclaredRelease,
  after: DeclaredRelease,
  projectFolder: string,
): Promise<ReleaseChange[]> {
  const changes: ReleaseChange[] = [];
  for (const [name, old] of Object.entries(before))
    changes.push(...(await compareService(name, old, getOwnRecordValue(after, name), projectFolder)));
  changes.push(...compareDeclaredEvents(declaringServices(before), declaringServices(after)));

  // Several consumers, or several members of a union, may show the same change.
  return [...new Map(changes.map((change) => [`${change.id} ${change.problem}`, change])).values()];
}

async function compareService(
  name: string,
  old: DeclaredRelease[string],
  current: DeclaredRelease[string] | undefined,
  projectFolder: string,
): Promise<ReleaseChange[]> {
  const id = `service:${name}`;
  if (current === undefined) {
    const problem =
      'It is gone. Old callers may still use it, and a service of another name does not get its data.';
    return [
      breakingChange(
        id,
        problem,
        'Keep its name, or remove it in a release after its last caller is gone.',
      ),
    ];
  }

  if (old === 'command') return [];
  if (current === 'command')
    return [
      warningReleaseChange(
        id,
        'It becomes a command, which declares nothing.',
        'Compare its routes yourself.',
      ),
    ];

  const declared = comparisons.flatMap((compare) => compare(name, old, current));
  return [...declared, ...(await compareDeclaredMigrations(name, old, current, projectFolder))];
}

const declaringServices = (release: DeclaredRelease): DeclaredService[] =>
  Object.values(release).filter((service) => service !== 'command');
