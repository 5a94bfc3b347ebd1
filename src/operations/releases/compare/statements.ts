import { tokenizeSql } from '../../../storage/database/engines/index.ts';

/** The statements of a migration, each as lower-case words with one space between them. */
export interface SqlStatements {
  /** A `DO` block is replaced by the statements inside it, as if all its conditions held. */
  readonly statements: readonly string[];
  /** Whether a `DO` block may run statements that are not listed. */
  readonly hasUncheckedBlock: boolean;
}

const dollarQuoted = /^(\$\w*\$)(.*)\1$/s;
/** Matches the PL/pgSQL before a statement that may change a table, such as `begin if ... then `. */
const controlFlow = /^(?:.*?\b(?:begin|then|else|loop) )??(?=(?:create|alter|drop|execute) )/;

export function parseSqlStatements(sql: string): SqlStatements {
  const statements: string[] = [];
  let hasUncheckedBlock = false;

  for (const tokens of splitStatements(sql)) {
    if (tokens[0]?.toLowerCase() !== 'do') {
      statements.push(wordsOf(tokens));
      continue;
    }

    const block = readBlock(tokens);
    statements.push(...block.statements);
    hasUncheckedBlock ||= block.hasUncheckedBlock;
  }
  return { statements, hasUncheckedBlock };
}

function readBlock(tokens: readonly string[]): SqlStatements {
  const [body] = tokens.flatMap((token) => dollarQuoted.exec(token)?.[2] ?? []);
  const isOtherLanguage = / language (?!'?plpgsql\b)/.test(wordsOf(tokens));
  if (body === undefined || isOtherLanguage) return { statements: [], hasUncheckedBlock: true };

  const statements = splitStatements(body).map((each) => wordsOf(each).replace(controlFlow, ''));
  return { statements, hasUncheckedBlock: statements.some((each) => each.startsWith('execute ')) };
}

/** Returns the tokens of each statement. */
function splitStatements(sql: string): string[][] {
  const statements: string[][] = [[]];
  for (const token of tokenizeSql(sql)) {
    if (token === ';') statements.push([]);
    else statements.at(-1)?.push(token);
  }
  return statements;
}

function wordsOf(tokens: readonly string[]): string {
  const words = tokens.filter((token) => token !== '`').map(normalize);
  // Removes the brackets in which SQLite may quote a name. The brackets of an array type are empty or hold a
  // number, and are kept.
  return words.join(' ').replaceAll(/\[ ([a-z_]\S*) \]/g, '$1');
}

/** Normalises an SQL token so that it contains no space, and hence no keyword or separator. */
function normalize(token: string): string {
  const isQuotedName = token.startsWith('"');
  const text = isQuotedName ? token.slice(1, -1) : token;
  return text.toLowerCase().replaceAll(/\s/g, '_');
}
