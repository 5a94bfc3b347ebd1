import { drawOperationTimeline, truncateText } from '../linearizable/diagram.ts';
import type { Append, NumberRead } from './history.ts';

export type LogViolationKind =
  /** A replica's log skips an entry number, or has the same number twice. */
  | 'gap'
  /** The logs of two replicas differ. */
  | 'diverged'
  /** One number was given to two requests. */
  | 'doubled'
  /** An entry that was acknowledged or read is missing. */
  | 'lost'
  /** The entry at a number differs from the entry that was appended or read there. */
  | 'altered'
  /** A request that began later has the lower number. */
  | 'reordered'
  /** A read found nothing at a number that already had an entry before the read began. */
  | 'stale-read'
  /** An entry that was never requested, was reported as failed, or is already at another number. */
  | 'unexplained';

export interface LogViolation {
  readonly kind: LogViolationKind;
  /** A readable explanation: the violation, and the few operations that show it. */
  readonly lines: readonly string[];
}

/** An operation that can appear in the diagram of a violation. */
export type LogDiagramOperation = Append | NumberRead;

export function logViolation(
  kind: LogViolationKind,
  sentence: string,
  operations: readonly LogDiagramOperation[] = [],
): LogViolation {
  const inOrder = operations.toSorted((one, other) => one.callMs - other.callMs);
  const picture =
    inOrder.length === 0 ? [] : drawOperationTimeline(inOrder, describe).map((line) => `  ${line}`);
  return { kind, lines: [sentence, ...picture] };
}

export function quoteEntryContent(content: string): string {
  return truncateText(JSON.stringify(content));
}

function describe({ input, answer }: LogDiagramOperation): string {
  const operation = typeof input === 'number' ? `read ${input}` : `append ${quoteEntryContent(input)}`;
  if (answer === undefined) return operation;
  const { output } = answer;
  if (output === null) return `${operation} -> nothing`;
  return `${operation} -> ${typeof input === 'number' ? quoteEntryContent(`${output}`) : output}`;
}
