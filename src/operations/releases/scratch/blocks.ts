import { mapSqlSegments, quoteLiteral } from '../../../storage/database/engines/index.ts';
import { tokensAfter, tokensOf } from './tokens.ts';

interface DoBlock {
  /** The statements that act on the database, without the control flow around them. */
  readonly statements: readonly string[];
  /** Those of them that change the schema. */
  readonly definitions: readonly string[];
  /** All but the statements: conditions, assignments and queries. */
  readonly controlFlow: string;
  /** The block, changed to raise each definition as a notice before running it. */
  readonly traced: string;
}

const dollarQuoted = /^(\$\w*\$)(.*)\1$/s;
const statement = new RegExp(
  [
    /\b(?<=(?:;|\b(?:begin|then|else|loop|in))\s*)/.source,
    /(?:(create|alter|drop)|insert|update|delete|merge|truncate|with|execute|perform|call|revoke|do)\b[^;]*/
      .source,
  ].join(''),
  'gi',
);

/** Returns undefined for anything but a DO block in dollar-quoted PL/pgSQL. */
export function readDoBlock(sql: string): DoBlock | undefined {
  const tokens = tokensOf(sql);
  const [language = 'plpgsql'] = tokensAfter(tokens, 'language');
  const [body] = tokens.flatMap((token) => dollarQuoted.exec(token)?.[2] ?? []);
  if (tokens[0] !== 'do' || body === undefined || !language.includes('plpgsql')) return undefined;

  const code = mapSqlSegments(
    body,
    (text) => text,
    (quoted) => ' '.repeat(quoted.length),
  );
  const statements: string[] = [];
  const definitions: string[] = [];
  let traced = '';
  let start = 0;

  for (const { 0: masked, 1: definingVerb, index } of code.matchAll(statement)) {
    const text = body.slice(index, index + masked.length);
    statements.push(text);
    if (definingVerb === undefined) continue;

    definitions.push(text);
    traced += `${body.slice(start, index)} RAISE WARNING '%', ${quoteLiteral(text)}; `;
    start = index;
  }
  const controlFlow = statements.reduce((rest, text) => rest.replace(text, ''), body);
  return { statements, definitions, controlFlow, traced: `DO ${quoteLiteral(traced + body.slice(start))}` };
}
