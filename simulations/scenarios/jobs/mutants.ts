import { loadMutant, type SourceMutant, type SourceTextReplacement } from '../../load-mutant.ts';
import type { JobsLibrary } from './scenario.ts';

export interface JobsMutant extends SourceMutant {
  /** The pattern that the failure must match. */
  readonly foundBy: RegExp;
}

export const jobsMutants: readonly JobsMutant[] = [
  {
    name: 'no-fencing',
    bug: 'a handle commits although its job is gone',
    file: 'worker/transactions.ts',
    from: 'if (completedCount < done.length) throw new LeaseLost();',
    to: '',
    foundBy: /Exactly once|Each due time once/,
  },
  {
    name: 'local-limit',
    bug: 'a limit ignores the jobs that are running',
    file: 'worker/claim.ts',
    from: '(concurrency ?? Infinity) - total',
    to: '(concurrency ?? Infinity)',
    foundBy: /Limits/,
  },
  {
    name: 'no-takeover',
    bug: 'the jobs of a dead instance stay where they are',
    file: 'worker/lease.ts',
    from: 'nowMs - sinceMs >= limits.takeoverMs',
    to: 'false',
    foundBy: /Not finished/,
  },
  {
    name: 'early-start',
    bug: 'a delayed job is stored as due',
    file: 'enqueue-arguments.ts',
    from: 'due: isDelayed ? Math.ceil(dueMs) : created',
    to: 'due: created',
    foundBy: /Not early/,
  },
  {
    name: 'own-due-time',
    bug: 'each instance fires the due time that it remembers',
    file: 'schedules.ts',
    from: 'next !== null) return next;',
    to: 'next !== null) return Math.min(next, entry.checkAtMs || next);',
    foundBy: /Each due time once/,
  },
];

export const keyedScheduleMutants: readonly JobsMutant[] = [
  {
    name: 'change-drops-due',
    bug: 'a change of the payload starts the wait anew',
    file: 'keyed-schedules/writer.ts',
    from: 'const before = stored.next <= nowMs ? await this.#firing.fireOne(query, name, key) : stored;',
    to: 'const before = { ...stored, next: wanted.next };',
    foundBy: /Each due time once/,
  },
  {
    name: 'runs-outlive-schedule',
    bug: 'unschedule leaves the runs that are waiting',
    file: 'keyed-schedules/writer.ts',
    from: "await cancelJobs(this.#store, query, 'schedule_key', keyed);",
    to: '',
    foundBy: /Removal/,
  },
];

/** Makes a dynamic import static, because the mutated copy is deleted as soon as it is loaded. */
const eager = (file: string, path: string, name: string): SourceTextReplacement[] => [
  { file, from: `await import('${path}')`, to: name },
  {
    file,
    from: "from './options.ts';",
    to: `from './options.ts';\nimport * as ${name} from '${path}';`,
  },
];

const besides = [
  ...eager('service.ts', './open.ts', 'opening'),
  ...eager('service.ts', '../service/index.ts', 'serving'),
];

export const loadMutatedJobsLibrary = (mutant: JobsMutant): JobsLibrary =>
  loadMutant({ folder: 'application/jobs', entry: 'index.ts' }, { ...mutant, besides }) as JobsLibrary;
