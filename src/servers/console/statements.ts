import type { FastifyInstance } from 'fastify';
import { statementsPath } from '../../foundation/std/index.ts';
import type { StatementTimes } from '../../storage/database/index.ts';
import type { InstanceClient } from './instance-client.ts';
import { limits } from './limits.ts';

/** Serves the slowest statements of a service, summed over the instances that list them. */
export function addSlowStatementRoute(app: FastifyInstance, client: InstanceClient): void {
  app.get<{ Params: { service: string } }>('/api/statements/:service', async ({ params }) => {
    const responses = Object.values(await client.each<StatementTimes[]>(params.service, statementsPath));
    const all = responses.flatMap((response) => (Array.isArray(response) ? response : []));
    return [...Map.groupBy(all, ({ statement }) => statement).values()]
      .map((same) => same.reduce(sum))
      .sort((left, right) => right.totalMs / right.count - left.totalMs / left.count)
      .slice(0, limits.statementsMax);
  });
}

const sum = (left: StatementTimes, right: StatementTimes): StatementTimes => ({
  statement: left.statement,
  count: left.count + right.count,
  totalMs: left.totalMs + right.totalMs,
  maxMs: Math.max(left.maxMs, right.maxMs),
});

export type SqlStatementTimings = readonly StatementTimes[];
