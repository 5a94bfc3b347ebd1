import { type ErrorCode, HoldfastError } from './errors.ts';
import { didYouMean } from './nearest.ts';

type NameOf<Options> = Options extends unknown ? keyof Options : never;
type ValueOf<Options, Name> = Options extends unknown ? ItemOf<Options[Name & keyof Options]> : never;
type ItemOf<Value> = Value extends readonly (infer Item)[] ? Item : Value;

/**
 * @internal The names of all options of a type, so the compiler finds one that is missing. A nested table
 * describes an option that has options of its own. Messages do not mention an `'internal'` option.
 */
export type KnownOptions<Options> = {
  readonly [Name in NameOf<Options>]:
    | true
    | 'internal'
    | KnownOptions<Extract<ValueOf<Options, Name>, object>>;
};

/**
 * @internal Throws for an option that `known` does not list, and suggests the nearest name. While a request
 * is served, `code` should be `internal`, because the mistake is not the client's.
 */
export function checkOptions(
  subject: string,
  given: unknown,
  known: object,
  code: ErrorCode = 'invalid_argument',
): void {
  const problem = unknownOptionIn(given, known, '');
  if (problem !== undefined) throw new HoldfastError(code, `${subject} has no option ${problem}`);
}

function unknownOptionIn(given: unknown, known: object, path: string): string | undefined {
  if (typeof given !== 'object' || given === null) return undefined;

  for (const name of Object.keys(given)) {
    if (!Object.hasOwn(known, name)) return `${path}${name}.${adviceFor(name, known)}`;

    const nested: unknown = Reflect.get(known, name);
    if (typeof nested !== 'object' || nested === null) continue;

    for (const each of [Reflect.get(given, name)].flat()) {
      const problem = unknownOptionIn(each, nested, `${path}${name}.`);
      if (problem !== undefined) return problem;
    }
  }
  return undefined;
}

function adviceFor(name: string, known: object): string {
  const names = Object.entries(known).flatMap(([each, kind]) => (kind === 'internal' ? [] : each));
  return didYouMean(name, names) || ` It takes ${names.join(', ')}.`;
}
