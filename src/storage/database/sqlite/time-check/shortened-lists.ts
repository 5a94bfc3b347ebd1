/**
 * Reading a program costs ten times as much as compiling it. So SQLite is asked about a shorter statement,
 * whose lists after IN, VALUES and OR keep one item of each shape. An item's shape is its text, with each
 * literal replaced by its format.
 */
import { formatOfLiteral } from './formats.ts';

export interface ShortenedStatement {
  readonly sql: string;
  /** For each of its parameters, those of the whole statement that it stands for. */
  readonly parametersOf: (index: number) => readonly number[];
}

const string = /'[^']*(?:''[^']*)*'/.source;
const nameOrComment = /"[^"]*"|`[^`]*`|\[[^\]]*\]|--.*|\/\*[\s\S]*?\*\//.source;
const parameter = /(?<parameter>\?\d*|[:@$]\w+)/.source;
const startOfList = /\b(?<head>in\s*\(|values\b|or\b)/.source;
const token = new RegExp([string, nameOrComment, parameter, startOfList].join('|'), 'gi');

const value = String.raw`(?:\?|-?\d+(?:\.\d+)?|${string}|null|true|false)`;
const row = String.raw`\(\s*${value}\s*(?:,\s*${value}\s*)*\)`;
const simpleCondition = String.raw`\((?:[\w\s.<>=!]|"\w+"|\?(?!\d)|(?<=\s)${string}(?![\w"]))*\)`;

// Each pattern matches an item with the separator after it, so the last item of a list stays as it is.
const valueOrRowItem = new RegExp(String.raw`\s*(?:${value}|${row})\s*,`, 'iy');
const conditionItem = new RegExp(String.raw`\s*${simpleCondition}\s*or\b`, 'iy');
const valueInItem = new RegExp(String.raw`(?<![\w"])${value}(?![\w"])`, 'gi');

function shapeOfValue(written: string): string {
  if (written === '?') return written;
  return `<${formatOfLiteral(written.startsWith("'") ? written.slice(1, -1) : Number(written))}>`;
}

export function withShortenedLists(sql: string): ShortenedStatement {
  const originals: number[][] = [];
  let parameterCount = 0;
  let shortened = '';
  let copiedUpTo = 0;

  /** Stops at the first item that is a more complex expression. */
  function shortenList(start: number, itemPattern: RegExp): void {
    const originalsByShape = new Map<string, number[][]>();
    shortened += sql.slice(copiedUpTo, start);
    copiedUpTo = start;

    itemPattern.lastIndex = start;
    for (let item = itemPattern.exec(sql)?.[0]; item; item = itemPattern.exec(sql)?.[0]) {
      const shape = item.replaceAll(valueInItem, shapeOfValue);

      let ofShape = originalsByShape.get(shape);
      if (ofShape === undefined) {
        ofShape = Array.from(shape.matchAll(/\?/g), () => []);
        originalsByShape.set(shape, ofShape);
        originals.push(...ofShape);
        shortened += item;
      }
      for (const ofParameter of ofShape) ofParameter.push(parameterCount++);
      copiedUpTo += item.length;
    }
  }

  token.lastIndex = 0;
  for (let match = token.exec(sql); match !== null; match = token.exec(sql)) {
    const { parameter, head } = match.groups ?? {};
    const hasOwnNumber = parameter !== undefined && parameter !== '?';
    if (hasOwnNumber) return { sql, parametersOf: (index) => [index] };

    if (parameter !== undefined) originals.push([parameterCount++]);
    if (head === undefined) continue;

    shortenList(token.lastIndex, head.toLowerCase() === 'or' ? conditionItem : valueOrRowItem);
    token.lastIndex = copiedUpTo;
  }
  return { sql: shortened + sql.slice(copiedUpTo), parametersOf: (index) => originals[index] ?? [] };
}
