import type { FastifyInstance } from 'fastify';
import { type ReplacedAttempts, replacedAttemptsPath } from '../../../network/calls/serving/index.ts';
import { everyService } from '../access/callers.ts';
import { clusterKeyGuard, type GuardContext } from '../access/key.ts';

/**
 * Adds the route through which a caller reports that it has replaced an attempt with a retry. The replaced
 * attempt must then not commit.
 */
export function addReplacedAttemptRoute(
  app: FastifyInstance,
  replaced: ReplacedAttempts,
  context: GuardContext,
): void {
  const path = `${replacedAttemptsPath}/:spanId(^[0-9a-f]{16}$)`;
  const onRequest = clusterKeyGuard(context, everyService);

  app.put<{ Params: { spanId: string } }>(path, { onRequest }, (request, reply) => {
    replaced.add(request.params.spanId);
    return reply.code(204).send();
  });
}
