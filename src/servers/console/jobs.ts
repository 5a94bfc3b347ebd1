import type { FastifyInstance } from 'fastify';
import type { JobsStatus } from '../../application/jobs/index.ts';
import { describeError, jobsPath } from '../../foundation/std/index.ts';
import { type OperatingParts, senderOf } from './operating.ts';

export interface JobList {
  readonly services: readonly (JobsStatus & { readonly service: string })[];
  /** A sentence for each service that did not respond. */
  readonly problems: readonly string[];
}

export function addJobs(app: FastifyInstance, parts: OperatingParts): void {
  const send = senderOf(parts);
  app.get('/api/jobs', async (): Promise<JobList> => {
    const problems: string[] = [];
    const statuses = [...parts.servicesWith('jobs.')].map((service) =>
      send<JobsStatus>(service, jobsPath).then(
        (status) => ({ service, ...status }),
        (error: unknown) => void problems.push(`${service}: ${describeError(error)}`),
      ),
    );
    return { services: (await Promise.all(statuses)).flatMap((status) => status ?? []), problems };
  });
  for (const [action, field] of Object.entries({ retry: 'id', cancel: 'id', run: 'name' })) {
    app.post<{ Params: { service: string; target: string } }>(
      `/api/jobs/:service/:target/${action}`,
      ({ params: { service, target }, ip }) =>
        parts.audit.record(
          `jobs ${action} ${service} ${target}`,
          ip,
          send(service, `${jobsPath}/${action}`, { [field]: target }),
        ),
    );
  }
}
