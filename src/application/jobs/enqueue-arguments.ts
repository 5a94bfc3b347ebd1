/** Checks the arguments of `enqueue`, and turns them into the columns of a job's row. */

import { describeFieldProblems, type EncodedPayload } from '../../foundation/schema/index.ts';
import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import { currentTraceparent } from '../../network/calls/serving/index.ts';
import type { EnqueueOptions } from '../../storage/database/index.ts';
import { epochMillisecondsOf, millisecondsOf, storedKeyOf } from '../background/index.ts';
import { jobApiMisuseError } from './errors.ts';
import type { EnqueueSettings, NewJob } from './insert.ts';
import type { JobType } from './job.ts';
import { limits } from './limits.ts';

const enqueueOptions: KnownOptions<EnqueueOptions> = {
  delayMs: true,
  dueAtMs: true,
  priority: true,
  key: true,
  replace: true,
};

export function enqueueSettingsOf(name: string, options: EnqueueOptions, wallMs: number): EnqueueSettings {
  checkOptions('enqueue', options, enqueueOptions, 'internal');
  const { delayMs, dueAtMs, priority = 0, key, replace } = options;

  const atMs = dueAtMs === undefined ? undefined : epochMillisecondsOf(dueAtMs);
  const given = atMs ?? millisecondsOf(`delayMs of ${name}`, delayMs ?? 0, 'internal');
  const dueMs = atMs ?? (Number.isFinite(given) ? wallMs + given : Number.NaN);
  const isInvalidTime = !Number.isFinite(given) || Number.isNaN(new Date(dueMs).getTime());
  const hasBothTimes = dueAtMs !== undefined && delayMs !== undefined;
  if (isInvalidTime || hasBothTimes)
    throw jobApiMisuseError(
      `${name} needs either delayMs or dueAtMs, as a number of milliseconds, not ${given}. ` +
        'delayMs also takes a Temporal.Duration, and dueAtMs a Date or a Temporal.Instant.',
    );

  const isValidPriority = Number.isInteger(priority) && Math.abs(priority) <= limits.priorityMax;
  if (!isValidPriority)
    throw jobApiMisuseError(
      `The priority of ${name} must be a whole number within ±${limits.priorityMax}, not ${priority}.`,
    );

  if (replace && key === undefined)
    throw jobApiMisuseError(`replace needs the key of the job of ${name} to replace.`);

  const created = Math.floor(wallMs);
  const isDelayed = dueMs > wallMs;
  return {
    name,
    created,
    rank: -priority,
    trace: currentTraceparent() ?? null,
    state: isDelayed ? 'delayed' : 'ready',
    due: isDelayed ? Math.ceil(dueMs) : created,
    key: key === undefined ? null : storedKeyOf(`The key of ${name}`, key),
  };
}

export function jobPayloadColumnsOf(
  { name, group }: JobType,
  encoded: EncodedPayload,
): Pick<NewJob, 'grp' | 'payload'> {
  if (encoded.problems !== undefined)
    throw jobApiMisuseError(
      `The payload of ${name} does not match its schema: ${describeFieldProblems(encoded.problems)}`,
    );

  const { text: payload } = encoded;
  if (payload.length > limits.payloadLengthMax)
    throw jobApiMisuseError(
      `The payload of ${name} has ${payload.length} characters, over ${limits.payloadLengthMax}.`,
    );

  const grp = group ? storedKeyOf(`The group of ${name}`, group(encoded.value as never)) : '';
  return { payload, grp };
}
