import { isProblemCode, type ProblemDetails, templateOf } from '../contracts/problems.ts';
import type { MessageCatalog } from './messages.ts';

/** Translates a problem by the code in its details. Returns undefined if there is no known code. */
export function translateProblem(catalog: MessageCatalog, details: unknown): string | undefined {
  const { code = '', values = [] } = (details ?? {}) as Partial<ProblemDetails>;
  if (!isProblemCode(code)) return undefined;
  return catalog.t(templateOf(code), Object.fromEntries(values.entries()));
}
