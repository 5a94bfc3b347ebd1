/** Finds the column types of PostgreSQL that SQLite accepts, but does not implement. */
import { stripSqlLiteralsAndComments } from '../sql-text.ts';

export interface InexactColumn {
  readonly name: string;
  readonly type: string;
  readonly effect: string;
  readonly replacement: string;
}

const serialType = /^((small|big)?serial|serial[248])$/;
const decimalType = /^(decimal|numeric|dec)$/;

const createTable = /^create (?:temp |temporary )?table (?:(?! as )[^(])*\((.*)\)/;
const addColumn = /^alter table .*? add (?:column )?(.*)/;
const nameAndType = /^ ?(`[^`]*`|\[[^\]]*\]|\S+) (\w+)/;

export function inexactColumnOf(statement: string): InexactColumn | undefined {
  if (!/serial|numeric|\bdec/i.test(statement)) return undefined;

  for (const definition of definitionsOf(stripSqlLiteralsAndComments(statement))) {
    const [, name = '', type = ''] = nameAndType.exec(definition) ?? [];
    if (name === 'constraint') continue;

    const column = { name, type: type.toUpperCase() };
    if (serialType.test(type)) return { ...column, effect: 'which generates no ids', replacement: '{id}' };
    if (decimalType.test(type)) {
      return { ...column, effect: 'which is a float', replacement: 'BIGINT in the smallest unit' };
    }
  }
  return undefined;
}

/** Returns the definitions of columns and constraints, without what they have in parentheses. */
function definitionsOf(outline: string): string[] {
  const [, list = ''] = createTable.exec(outline) ?? addColumn.exec(outline) ?? [];

  let depth = 0;
  const outermost = [...list].filter((character) => {
    if (character === '(') depth += 1;
    if (character === ')') depth -= 1;
    return depth === 0;
  });
  return outermost.join('').split(',');
}
