/** One line of a `/metrics` response. */
export interface PrometheusSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const line = /^([A-Za-z_:][\w:]*)(?:\{(.*)\})? (\S+)/;
const label = /(\w+)="((?:[^"\\]|\\.)*)"/g;
const escapes: Readonly<Record<string, string>> = { n: '\n' };

/**
 * Parses the samples whose names have one of the given prefixes, from Prometheus' text format, version 0.0.4.
 * Other lines are skipped.
 */
export function* parsePrometheusSamples(
  text: string,
  prefixes: readonly string[],
): Generator<PrometheusSample> {
  for (let from = 0; from < text.length;) {
    const end = text.indexOf('\n', from);
    const to = end < 0 ? text.length : end;
    if (prefixes.some((prefix) => text.startsWith(prefix, from))) {
      const [, name, inBraces = '', value] = line.exec(text.slice(from, to)) ?? [];
      if (name !== undefined) yield { name, labels: labelsIn(inBraces), value: Number(value) };
    }
    from = to + 1;
  }
}

function labelsIn(text: string): Readonly<Record<string, string>> {
  const labels: Record<string, string> = {};
  for (const [, name = '', value = ''] of text.matchAll(label)) {
    labels[name] = value.includes('\\')
      ? value.replace(/\\(.)/g, (_, each) => escapes[each] ?? each)
      : value;
  }
  return labels;
}
