import type { Host } from '../../foundation/host/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';
import type { ServiceContext, ServiceDefinition } from '../service/index.ts';
import type { JobType } from './job.ts';
import type { JobRuntime } from './open.ts';
import { type AnyJobOptions, type JobOptions, planQueues } from './options.ts';

/** The import is lazy because contract files import this folder too, and must not load the database code. */
const loadRuntime = async (): Promise<typeof import('./open.ts')> => await import('./open.ts');

/** @internal Opens the jobs and schedules of a service without a server. Handlers get `scope`. */
export async function openJobs(
  options: AnyJobOptions,
  scope: ServiceContext,
  inputSchemas: readonly Schema[] = [],
): Promise<JobRuntime> {
  return (await loadRuntime()).openJobRuntime(options, scope, inputSchemas);
}

const jobOptions: KnownOptions<AnyJobOptions> = { jobs: true, schedules: true };

/** Adds jobs and schedules to a service made with `defineService`. `implement` takes the same options. */
export function withJobs<Ons, Tables = AnyTables>(
  definition: ServiceDefinition,
  given: JobOptions<Ons, ServiceContext<Tables>, Tables>,
): ServiceDefinition {
  checkOptions('withJobs', given, jobOptions);
  const options = given as AnyJobOptions;
  planQueues(options);

  return {
    ...definition,
    // `holdfast diff` reads `jobs` and `schedules` from the definition.
    ...options,
    database: definition.database ?? { migrations: [] },
    async http(app, context) {
      const { addEndpoints } = await import('../service/index.ts');
      const { endpoints, start, close } = await openJobs(options, context);

      app.addHook('onClose', close);
      app.addHook('onReady', async () => start());
      addEndpoints(app, endpoints, context);
      await definition.http?.(app, context);
    },
  };
}

/** Lets a script enqueue, schedule and read jobs in the database of `service`, which runs them. */
export async function enableEnqueuing<Tables>(
  database: Database<Tables>,
  { service, jobs }: { readonly service: string; readonly jobs: readonly JobType[] },
  host: Pick<Host, 'clock' | 'random'>,
): Promise<void> {
  const { openJobTable } = await loadRuntime();
  await openJobTable(database as Database<AnyTables>, service, jobs, host);
}
