import type { Catalog } from './catalog.ts';
import { isNamedBy, type Tokens } from './tokens.ts';

/**
 * Where the effect of a statement shows: in the `catalog`, in `rows`, or `nowhere` that old code can see.
 * Whatever is not listed here is `unknown`, and gets a warning.
 */
type Effect = 'catalog' | 'rows' | 'nowhere' | 'unknown';

const rowVerbs = ['insert', 'update', 'delete', 'truncate', 'merge', 'replace', 'with', 'copy'];
const transactionVerbs = ['begin', 'start', 'commit', 'end', 'savepoint', 'release', 'lock'];
const upkeepVerbs = ['analyze', 'vacuum', 'reindex', 'cluster', 'refresh', 'comment', 'grant', 'notify'];
const modifiers = [
  'or',
  'replace',
  'unique',
  'temp',
  'temporary',
  'unlogged',
  'virtual',
  'materialized',
  'recursive',
  'constraint',
];
const catalogKinds = [
  'table',
  'view',
  'index',
  'trigger',
  'policy',
  'rule',
  'type',
  'domain',
  'function',
  'procedure',
  'aggregate',
  'sequence',
  'schema',
];
/** Creating one of these changes nothing that exists. */
const additiveKinds = ['index', 'extension', 'role', 'user', 'statistics', 'collation'];

export function effectOf(tokens: Tokens): Effect {
  const [verb = '', ...rest] = tokens;
  if (rowVerbs.includes(verb)) return 'rows';
  if (rest.includes('materialized') && rest.slice(-2).join(' ') === 'no data') return 'unknown';
  if ([...transactionVerbs, ...upkeepVerbs, 'set', 'reset'].includes(verb)) return 'nowhere';
  if (verb === 'pragma') return tokens.includes('writable_schema') ? 'unknown' : 'nowhere';
  if (verb === 'select') return callsFunction(tokens) ? 'unknown' : 'nowhere';
  if (!['create', 'alter', 'drop'].includes(verb)) return 'unknown';

  if (verb === 'create' && additiveKinds.includes(rest[0] ?? '')) return 'nowhere';
  const kind = rest.find((word) => !modifiers.includes(word)) ?? '';
  const changesCounter =
    verb === 'alter' && ['restart', 'increment', 'maxvalue'].some((word) => rest.includes(word));
  const narrowsCounter =
    verb === 'alter' && kind === 'sequence' && rest.includes('as') && !rest.includes('bigint');
  return catalogKinds.includes(kind) && !changesCounter && !narrowsCounter ? 'catalog' : 'unknown';
}

const callsFunction = (tokens: Tokens): boolean =>
  tokens.some((token, position) => token === '(' && tokens[position - 1] !== 'set_config');

/** The scratch database stays without rows, keeps its own transaction, and opens no file. */
export function isReplayed([verb = '', subject]: Tokens): boolean {
  if (verb === 'pragma') return subject === 'legacy_alter_table';
  return ![...rowVerbs, ...transactionVerbs, ...upkeepVerbs, 'rollback', 'abort', 'attach'].includes(verb);
}

export const isPlannable = ([verb = '']: Tokens): boolean => ['insert', 'update', 'delete'].includes(verb);

/** Whether `setval` or one of the migrations' own functions is called, which may change anything. */
export function callsWritingFunction(tokens: Tokens, { objects }: Catalog): boolean {
  const functions = objects.filter(({ title }) => title.startsWith('function ')).map(({ name }) => name);
  const called = tokens.filter((_, position) => tokens[position + 1] === '(');
  return ['setval', ...functions].some((name) => called.some((token) => isNamedBy(name, token)));
}
