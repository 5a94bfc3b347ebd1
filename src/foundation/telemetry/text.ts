import type { LogFields, LogLevel } from './fields.ts';

/**
 * Matches values that need no quotes: they contain no space, quote, `=`, control character or other character
 * that could be misread.
 */
const bareValue = /^[\w./:@%+,~*[\]-]+$/;
const bareName = /^[\w.-]+$/;
const barePhrase = /^[A-Za-z][\w-]*(?: [\w-]+)*$/;

/** These fields hold user input or error messages, and are always quoted. */
const quotedNames = new Set(['msg', 'error', 'stack']);

// Characters that JSON leaves unescaped but that control a terminal or reverse text: C1 controls, line and
// paragraph separators, directional marks and the byte order mark.
const misleading = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/**
 * One line: `2026-02-03 19:19:40 INFO service=A endpoint=/echo msg="hello"`. Time is UTC. `text`: from
 * `formatLogText`.
 */
export function formatTextLogLine(wallMs: number, level: LogLevel, bound: string, text: string): string {
  return `${timestamp(wallMs)} ${level.toUpperCase()}${bound}${text}\n`;
}

/**
 * Returns the text of a line, with a leading space: ` calling endpoint=/echo`. Values are escaped, so that
 * none can break the line or be read as another field.
 */
export function formatLogText(phrase: string, fields: LogFields): string {
  if (phrase === '') return formatTextLogFields(fields);
  return ` ${barePhrase.test(phrase) ? phrase : quoted(phrase)}${formatTextLogFields(fields)}`;
}

/** Formats fields as ` name=value name=value`, each with a leading space. */
export function formatTextLogFields(fields: LogFields): string {
  let text = '';
  for (const name in fields) {
    text += ` ${bareName.test(name) ? name : name.replace(/[^\w.-]/g, '_')}=${textValue(name, fields[name])}`;
  }
  return text;
}

function textValue(name: string, value: unknown): string {
  if (typeof value === 'string') {
    return !quotedNames.has(name) && bareValue.test(value) ? value : quoted(value);
  }
  if (typeof value === 'object' && value !== null) return quoted(JSON.stringify(value) ?? '');
  return quotedNames.has(name) ? quoted(String(value)) : String(value);
}

function quoted(text: string): string {
  return JSON.stringify(text).replace(
    misleading,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

let secondShown = Number.NaN;
let secondText = '';

/** Formats `2026-02-03 19:19:40`. The text is cached, because many lines share a second. */
function timestamp(wallMs: number): string {
  const second = Math.floor(wallMs / 1_000);
  if (second !== secondShown) {
    secondShown = second;
    secondText = new Date(second * 1_000).toISOString().slice(0, 19).replace('T', ' ');
  }
  return secondText;
}
