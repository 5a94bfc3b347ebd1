import {
  type FindingDescription,
  type FindingEvidence,
  fixAdviceByCheckName,
} from '../findings/finding.ts';
import { hasDeadlock } from './describe.ts';

export type SqlSystem = 'sqlite' | 'postgresql';

const conditionalWrite = 'repeat the condition in the UPDATE and check that it changed a row';

const protectedRead: Readonly<Record<SqlSystem, string>> = {
  sqlite: 'Read and write in one transaction',
  postgresql: 'Read with SELECT … FOR UPDATE in the transaction that writes',
};

const otherProtectionOfInsert: Readonly<Record<SqlSystem, string>> = {
  sqlite: 'one transaction for the check and the INSERT',
  postgresql: 'one common lock, or a serializable transaction',
};

/** Returns an empty text if the trial does not show which remedy fits. */
function raceRemedyFor(finding: FindingDescription, system: SqlSystem): string {
  const { racePattern, harmKind, code } = finding;
  if (harmKind === 'orphaned-row' && !code?.table.startsWith('redis.'))
    return 'Declare a foreign key, so that the database refuses a row whose parent is gone.';

  switch (racePattern) {
    case 'redis-read':
      return 'Read and write in one Redis command, such as INCR or SET NX, or in one Lua script.';
    case 'check-before-insert':
      return (
        'If the check looks for a duplicate, add a unique constraint, and then use ON CONFLICT or refuse ' +
        `the call. A check that counts rows or compares ranges needs ${otherProtectionOfInsert[system]}.`
      );
    case 'unconditional-write':
      return `The row may have changed since the work began, so ${conditionalWrite}.`;
    case 'unlocked-read':
      return unlockedReadRemedyFor(finding, system);
    case undefined:
      return '';
  }
}

function unlockedReadRemedyFor(
  { harmKind, hasSecondInsert }: FindingDescription,
  system: SqlSystem,
): string {
  const sentences = [`${protectedRead[system]}, or ${conditionalWrite}.`];
  if (harmKind === 'lost-write') sentences.push('Write only the columns that the call changes.');
  else if (hasSecondInsert) sentences.push('A unique constraint also stops a second insert.');
  else if (system === 'postgresql')
    sentences.push('A rule over several rows needs one common lock, or a serializable transaction.');
  return sentences.join(' ');
}

/** Returns the advice that fits a finding's harm, and the place at which its call was held. */
export function remedyFor(
  evidence: FindingDescription & Pick<FindingEvidence, 'story'>,
  system: SqlSystem,
): string {
  const { check, story, code } = evidence;
  const isInRedis = code?.table.startsWith('redis.') === true;

  if (check === 'error' && hasDeadlock(story))
    return 'The two transactions deadlock. Lock their rows in one order, or run the loser again.';
  if (evidence.needsOneProcess)
    return (
      'This happens only when one process gets both calls, so they share something in its memory, such as ' +
      "a module's variable or a connection. Give each request its own."
    );
  if (check === 'crash' && isInRedis)
    return (
      'Send the writes to Redis in one MULTI or Lua script. If they must agree with a table, ' +
      'let a job make them, and enqueue it in the transaction.'
    );
  return check === 'race' ? raceRemedyFor(evidence, system) : fixAdviceByCheckName[check];
}
