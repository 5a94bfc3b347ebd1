import type { StandardSchemaV1 } from '@standard-schema/spec';
import { readAddress } from '../../../foundation/std/index.ts';

/** The Standard Schema of one environment variable. Required, unless `optional` or `default` is used. */
export interface Variable<Value> extends StandardSchemaV1<string | undefined, Value> {
  /** Completes the sentence "it must be ...". */
  readonly rule: string;
  /** Returns undefined for text that breaks the rule. */
  parse(text: string): Value | undefined;
  optional(): Variable<Value | undefined>;
  default(value: Value): Variable<Value>;
}

function custom<Value>(
  rule: string,
  parse: (text: string) => Value | undefined,
  unset?: { readonly value: Value },
): Variable<Value> {
  const validate = (input: unknown): StandardSchemaV1.Result<Value> => {
    if (input === undefined && unset !== undefined) return unset;
    const value = typeof input === 'string' ? parse(input) : undefined;
    return value === undefined ? { issues: [{ message: `must be ${rule}` }] } : { value };
  };
  return {
    '~standard': { version: 1, vendor: 'holdfast', validate },
    rule,
    parse,
    optional: () => custom<Value | undefined>(rule, parse, { value: undefined }),
    default: (value) => custom(rule, parse, { value }),
  };
}

function numeric(kind: string, pattern: RegExp) {
  return (min: number, max: number, unit?: string): Variable<number> =>
    custom(`${kind}${unit === undefined ? '' : ` of ${unit}`} from ${min} to ${max}`, (text) => {
      const value = Number(text);
      return pattern.test(text) && value >= min && value <= max ? value : undefined;
    });
}

/**
 * Schemas for the common kinds of environment variable, for a service that loads no schema library.
 *
 * @example
 * env: { RETRIES: variable.integer(1, 9).default(3), PEERS: variable.list(variable.address(), 8) }
 */
export const variable = {
  text: (): Variable<string> => custom('a text', (text) => text),
  integer: numeric('a whole number', /^-?\d+$/),
  number: numeric('a number', /^-?\d+(\.\d+)?$/),
  /** One of the given words, matched case-insensitively. */
  oneOf: <const Word extends string>(...words: readonly Word[]): Variable<Word> =>
    custom(words.join(' or '), (text) => words.find((word) => word.toLowerCase() === text.toLowerCase())),
  /** A host name or an IP address. An IPv6 address comes back in brackets, ready for `host:port`. */
  host: (): Variable<string> =>
    custom('a host name or an IP address', (text) => {
      const host = text.includes(':') && !text.startsWith('[') ? `[${text}]` : text;
      return /^([\w.-]+|\[.+\])$/.test(host) && URL.canParse(`http://${host}`) ? host : undefined;
    }),
  address: (): Variable<string> => custom('host:port', (text) => readAddress(text) && text),
  /** Comma-separated values; an empty list when it is not set. */
  list: <Item>(item: Variable<Item>, lengthMax: number): Variable<readonly Item[]> =>
    custom<readonly Item[]>(`up to ${lengthMax} of ${item.rule}, separated by commas`, (text) => {
      const items = text.split(',').map((each) => item.parse(each.trim()));
      return items.length <= lengthMax && !items.includes(undefined) ? (items as Item[]) : undefined;
    }).default([]),
  /** `rule` completes "it must be ...", and `parse` returns undefined for text that breaks it. */
  custom: <Value>(rule: string, parse: (text: string) => Value | undefined): Variable<Value> =>
    custom(rule, parse),
};
