import { simulate } from 'holdfast/testing';

/** Each application has one bug, which `FIXED=true` corrects, and the failure that shows it. */
export const gallery = [
  { name: 'check-then-insert', failure: 'Two users have the same name.' },
  { name: 'lost-update', failure: 'A deposit was lost.', needsPostgres: true },
  { name: 'write-skew', failure: 'No doctor is on call.', needsPostgres: true },
  { name: 'retry-without-key', failure: 'An order was charged twice.' },
  { name: 'call-inside-transaction', failure: 'The mails differ from the members.' },
  { name: 'publish-after-commit', failure: 'An order is never shipped.' },
  { name: 'state-in-memory', failure: 'A payment was paid out twice.' },
  { name: 'missing-compensation', failure: 'A seat stays held.' },
  { name: 'lease-after-pause', failure: 'Two invoices have one number.' },
  { name: 'respond-before-write', failure: 'An acknowledged note was lost.' },
  { name: 'timeout-as-failure', failure: 'A failed transfer was made.' },
  { name: 'wall-clock-order', failure: 'An acknowledged change was ignored.' },
] as const;

export interface GalleryRun {
  readonly isFixed: boolean;
  readonly seed?: number | undefined;
  readonly seeds: number;
  readonly postgres?: string | undefined;
}

export async function simulateApp(
  name: string,
  { isFixed, ...options }: GalleryRun,
): ReturnType<typeof simulate> {
  const url = new URL(`./${name}.ts`, import.meta.url);
  const { scenario } = await import(url.href);
  return simulate({ ...scenario, ...options, services: [url], env: { FIXED: String(isFixed) } });
}

/** Explores an application with generated calls, without its workload and its invariant. */
export async function exploreApp(
  name: string,
  { isFixed, ...options }: Omit<GalleryRun, 'seeds'>,
): ReturnType<typeof simulate> {
  const url = new URL(`./${name}.ts`, import.meta.url);
  const { externals } = (await import(url.href)).scenario;
  return simulate({ ...options, externals, seeds: 0, services: [url], env: { FIXED: String(isFixed) } });
}
