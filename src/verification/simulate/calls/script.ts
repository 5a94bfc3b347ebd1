import type { RowsByTable } from '../tables/store.ts';
import { ReplayIdTranslator } from './aliases.ts';
import type { CallReply, SimulatedCall, SimulatedCallSource } from './call.ts';

/** How many earlier and later calls of a recorded sequence are raced against its next call. */
const neighbours = 3;

export interface RecordedCall {
  readonly call: SimulatedCall;
  readonly reply: CallReply;
}

/** Other sources of the ids in recorded calls, besides earlier responses. */
export interface RecordedCallIdSources {
  readonly given?: unknown;
  readonly tables?: RowsByTable | undefined;
}

/** Repeats recorded calls in order, with the ids and tokens of the new responses. */
export function scriptedCallSource(
  recorded: readonly RecordedCall[],
  context: RecordedCallIdSources = {},
): SimulatedCallSource {
  const operations = new Map(recorded.map(({ call: { operation } }) => [operation.name, operation]));

  return {
    operations: [...operations.values()],
    isScript: true,
    async propose({ history, tables, given }) {
      const next = history.length;
      if (next >= recorded.length) return [];

      const aliases = new ReplayIdTranslator();
      aliases.learn(context.given, given);
      for (const [index, { reply }] of history.entries()) aliases.learn(recorded[index]?.reply, reply);
      aliases.learn(generatedValues(context.tables ?? {}), tables);

      const later = recorded.slice(next, next + 1 + neighbours);
      const earlier = recorded.slice(Math.max(0, next - neighbours), next);
      return [...later, ...earlier].map(({ call }) => aliases.actualCall(call));
    },
  };
}

/**
 * Keeps only the columns with tokens, secrets and one-time passwords, which a workload may read from a table
 * instead of from a mail.
 */
function generatedValues(tables: RowsByTable): RowsByTable {
  const keep = (row: object): Record<string, unknown> =>
    Object.fromEntries(Object.entries(row).filter(([column]) => /token|secret|otp/i.test(column)));
  return Object.fromEntries(Object.entries(tables).map(([name, rows]) => [name, rows.map(keep)]));
}
