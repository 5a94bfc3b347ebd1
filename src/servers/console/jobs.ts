import type { FastifyInstance } from 'fastify';
import type { JobsStatus, KeyedScheduleDetails } from '../../application/jobs/index.ts';
import { jobsPath } from '../../foundation/std/index.ts';
import type { AuditLogRecorder } from './audit.ts';
import type { InstanceClient } from './instance-client.ts';

export interface JobList {
  readonly services: readonly (JobsStatus & { readonly service: string })[];
  /** An error message by the name of each service that did not respond. */
  readonly problems: Readonly<Record<string, string>>;
}

/** The console shows no payloads. */
export type ShownSchedule = Omit<KeyedScheduleDetails, 'payload'>;

export function addJobRoutes(app: FastifyInstance, client: InstanceClient, audit: AuditLogRecorder): void {
  app.get('/api/jobs', async (): Promise<JobList> => {
    const problems: Record<string, string> = {};
    return { services: await client.gather<JobsStatus>('jobs.', jobsPath, problems), problems };
  });
  app.get<{ Params: { service: string; name: string }; Querystring: { key?: string } }>(
    '/api/jobs/:service/:name/schedule',
    async ({ params: { service, name }, query: { key = '' } }): Promise<ShownSchedule> => {
      const path = `${jobsPath}/schedule?${new URLSearchParams({ name, key })}`;
      const { payload: _, ...shown } = await client.any<KeyedScheduleDetails>(service, path);
      return shown;
    },
  );
  for (const [action, field] of Object.entries({ retry: 'id', cancel: 'id', run: 'name' })) {
    app.post<{ Params: { service: string; target: string } }>(
      `/api/jobs/:service/:target/${action}`,
      ({ params: { service, target }, ip }) =>
        audit(
          `jobs ${action} ${service} ${target}`,
          ip,
          client.any(service, `${jobsPath}/${action}`, { [field]: target }),
        ),
    );
  }
}
