export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** Reads `OTEL_*` variables, and collects warnings for those that are invalid or that nothing has read. */
export class OtelVariables {
  readonly #variables: EnvironmentVariables;
  readonly #read = new Set<string>();
  readonly #problems = new Set<string>();

  constructor(variables: EnvironmentVariables) {
    this.#variables = variables;
  }

  /** An empty variable counts as unset. */
  text(name: string): string | undefined {
    this.#read.add(name);
    return this.#variables[name]?.trim() || undefined;
  }

  /** Returns the value in lower case if it is one of `choices`. */
  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const text = this.text(name);
    const choice = choices.find((each) => each === text?.toLowerCase());
    if (text !== undefined && choice === undefined) {
      this.reject(name, `${text} is not supported, only ${choices.join(' or ')}`);
    }
    return choice;
  }

  milliseconds(name: string, min: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^\d{1,9}$/.test(text) && Number(text) >= min) return Number(text);
    return this.reject(name, `it must be milliseconds, at least ${min}`);
  }

  /** Reads the format of the Baggage header: `a=1,b=two%20words`. Warnings never show a value. */
  pairs(name: string): Record<string, string> {
    const parts = (this.text(name) ?? '').split(',').filter((each) => each.trim() !== '');
    try {
      return Object.fromEntries(parts.map(pairOf));
    } catch {
      this.reject(name, 'it must be name=value pairs with commas between, percent-encoded');
      return {};
    }
  }

  reject(name: string, why: string): undefined {
    this.warn(`${name} is left out: ${why}.`);
  }

  warn(problem: string): void {
    this.#problems.add(problem);
  }

  /**
   * Returns the warnings. Call it after all supported variables have been read. `OTEL_FORWARD_*` variables
   * are exempt, because the collector reads them.
   */
  problems(): string[] {
    const unread = Object.keys(this.#variables).filter(
      (name) => /^OTEL_(?!FORWARD_)/.test(name) && !this.#read.has(name) && this.text(name) !== undefined,
    );
    return [...this.#problems, ...unread.map((name) => `${name} is not supported and has no effect.`)];
  }
}

function pairOf(part: string): string[] {
  const match = /^\s*([^=\s]+)\s*=\s*(.*?)\s*$/.exec(part);
  if (match === null) throw new SyntaxError('not a pair');
  return match.slice(1).map(decodeURIComponent);
}
