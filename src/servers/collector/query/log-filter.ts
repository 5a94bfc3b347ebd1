import { attributeSearchTerm } from '../otlp/fields.ts';
import { type Level, type LogRecord, levels } from '../records.ts';
import type { Selection } from './query-string.ts';
import { matches, type Term, termsOf } from './words.ts';

/** Selects log records. An empty list or text matches all. */
export interface LogFilter extends Selection {
  /** The full-text search, in the syntax of words.ts. */
  readonly text: string;
  /** 32 hex digits. */
  readonly trace: string;
  readonly levels: readonly Level[];
}

/** Whether a list contains the value. An empty list matches all. */
export function isSelected<T>(list: readonly T[], value: T): boolean {
  return list.length === 0 || list.includes(value);
}

/** Returns the terms of a filter that the full-text index can match. */
export function indexedTerms({ text, trace, fields }: LogFilter): Term[] {
  const whole = [
    ...fields.map(([name, value]) => attributeSearchTerm(name, value)),
    ...(trace === '' ? [] : [trace]),
  ];
  return [...termsOf(text), ...whole.map((word) => ({ text: word, isPrefix: false, isExcluded: false }))];
}

export type LogTest = (record: LogRecord) => boolean;

/** Returns the filter as a predicate for incoming records. */
export function logTest(filter: LogFilter): LogTest {
  const terms = indexedTerms(filter);
  return ({ source, level, body, words }) =>
    isSelected(filter.levels, levels[level] as Level) &&
    isSelected(filter.services, source.service) &&
    isSelected(filter.instances, source.instance) &&
    matches(terms, [body, words]);
}
