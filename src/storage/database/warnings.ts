import type { Logger } from '../../foundation/telemetry/index.ts';
import { limits } from './limits.ts';

/** Reports a problem once, however often it occurs. The text never contains a stored value. */
export type WarnOnce = (text: string, statement?: string) => void;

const warnedWithoutLog = new Set<string>();

/** Without a logger, as in a script, the problems are emitted as process warnings. */
export function createWarnOnce(log: Logger | undefined): WarnOnce {
  const warned = log === undefined ? warnedWithoutLog : new Set<string>();
  return (text, sql) => {
    const statement = sql?.slice(0, limits.spanStatementLengthMax);
    if (warned.has(text) || warned.size >= limits.warningsMax) return;
    warned.add(text);
    if (log !== undefined) log.warn(text, statement === undefined ? {} : { statement });
    else process.emitWarning(text, { type: 'DatabaseWarning', detail: statement });
  };
}
