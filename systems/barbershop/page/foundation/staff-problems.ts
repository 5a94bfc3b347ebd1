import { HoldfastError } from 'holdfast/client';
import type { ProblemDetails } from '../../contracts/problems.ts';
import { type StaffProblemCode, staffProblemTemplates } from '../../contracts/staff-problems.ts';
import { problemMessage, t } from './language.ts';

/** Like `problemMessage`, but it also knows the problems that a guest's page does not load. */
export function staffProblemMessage(message: string, details: unknown): string {
  const { code = '', values = [] } = (details ?? {}) as Partial<ProblemDetails>;
  if (!Object.hasOwn(staffProblemTemplates, code)) return problemMessage(message, details);
  return t(staffProblemTemplates[code as StaffProblemCode], Object.fromEntries(values.entries()));
}

/** An error whose translated message a form shows as it is. */
export const staffProblemError = (message: string, details: unknown): HoldfastError =>
  new HoldfastError('aborted', staffProblemMessage(message, details));
