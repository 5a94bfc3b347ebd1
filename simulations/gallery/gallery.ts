import { simulate } from 'holdfast/testing';

/**
 * Example applications with one bug each, which `FIXED=true` corrects. Each entry names the check that finds
 * the bug and the expected failure.
 */
export const buggyExampleApps = [
  { name: 'check-then-insert', check: 'race', failure: 'Two users have the same name.' },
  { name: 'lost-update', check: 'race', failure: 'A deposit was lost.', needsPostgres: true },
  { name: 'write-skew', check: 'race', failure: 'No doctor is on call.', needsPostgres: true },
  { name: 'retry-without-key', check: 'duplicate-effect', failure: 'An order was charged twice.' },
  {
    name: 'call-inside-transaction',
    check: 'duplicate-effect',
    failure: 'The mails differ from the members.',
  },
  { name: 'publish-after-commit', check: 'crash', failure: 'An order is never shipped.' },
  { name: 'state-in-memory', check: 'instances', failure: 'A payment was paid out twice.' },
  { name: 'missing-compensation', check: 'outside', failure: 'A seat stays held.' },
  { name: 'lease-after-pause', check: 'race', failure: 'Two invoices have one number.' },
  { name: 'respond-before-write', check: 'crash', failure: 'An acknowledged note was lost.' },
  { name: 'timeout-as-failure', check: 'unknown-outcome', failure: 'A failed transfer was made.' },
  { name: 'wall-clock-order', check: 'clock', failure: 'An acknowledged change was ignored.' },
] as const;

export interface ExampleAppRunOptions {
  readonly isFixed: boolean;
  readonly seed?: number | undefined;
  readonly seeds: number;
  readonly postgres?: string | undefined;
}

export async function simulateBuggyExampleApp(
  name: string,
  { isFixed, ...options }: ExampleAppRunOptions,
): ReturnType<typeof simulate> {
  const url = new URL(`./${name}.ts`, import.meta.url);
  const { scenario } = await import(url.href);
  return simulate({ ...scenario, ...options, services: [url], env: { FIXED: String(isFixed) } });
}

/** Explores an application with generated calls, without its workload and its invariant. */
export async function fuzzBuggyExampleApp(
  name: string,
  { isFixed, ...options }: Omit<ExampleAppRunOptions, 'seeds'> & { readonly replay?: string },
): ReturnType<typeof simulate> {
  const url = new URL(`./${name}.ts`, import.meta.url);
  const { externals } = (await import(url.href)).scenario;
  return simulate({ ...options, externals, seeds: 0, services: [url], env: { FIXED: String(isFixed) } });
}
