import { possibleCodeOf } from './sql-text.ts';

/** The classification of a statement, derived from its text. */
export interface StatementClassification {
  /** The first keyword in upper case, or `OTHER`. Metrics and spans are labelled with it. */
  readonly name: string;
  /**
   * Outside a transaction, a failed `read` can simply be retried, and a `write` is wrapped in a transaction
   * of its own.
   */
  readonly kind: 'read' | 'write' | 'other';
}

const kinds: Readonly<Record<StatementClassification['kind'], readonly string[]>> = {
  read: ['SELECT', 'VALUES', 'WITH'],
  write: ['INSERT', 'UPDATE', 'DELETE', 'MERGE', 'REPLACE'],
  other: ['CREATE', 'ALTER', 'DROP', 'BEGIN', 'START', 'SAVEPOINT', 'ROLLBACK', 'RELEASE'],
};

const operations = new Map<string, StatementClassification>(
  (['read', 'write', 'other'] as const).flatMap((kind) =>
    kinds[kind].map((name) => [name, { name, kind }]),
  ),
);

/** A nested comment does not match, because PostgreSQL and SQLite disagree on where it ends. */
const firstKeyword = /^(?:[\s(;]|--.*\r?\n|\/\*(?:(?!\/\*|\*\/)[\s\S])*\*\/)*([a-z]+)/i;

/** A verb is followed by a word or a comment, unlike a column that is called `merge`. */
const writingVerb = new RegExp(
  [
    /(?<![\w."'`])(insert|update|delete|merge)(\s+[\w\u0080-\uffff]|\s*(--|\/\*))/.source,
    /(?<![\w."'`])update\s*["'`[]/.source,
    /\breplace\s*(into\b|--|\/\*)/.source,
  ].join('|'),
  'i',
);

export function classifyStatement(sql: string): StatementClassification {
  const keyword = firstKeyword.exec(sql)?.[1]?.toUpperCase() ?? '';
  if (keyword === 'WITH' && writingVerb.test(possibleCodeOf(sql))) return { name: keyword, kind: 'write' };
  return operations.get(keyword) ?? { name: 'OTHER', kind: 'other' };
}

export const changesSchema = (name: string): boolean =>
  name === 'CREATE' || name === 'ALTER' || name === 'DROP';
