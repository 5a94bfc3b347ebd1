import type { FastifyInstance } from 'fastify';
import { type ReplacedAttempts, replacedAttemptsPath } from '../../../network/calls/serving/index.ts';
import { everyService } from '../access/callers.ts';
import { keyGuard } from '../access/key.ts';

/** Adds the route by which a caller says that it has replaced an attempt, which then must not commit. */
export function addReplacedAttemptRoute(
  app: FastifyInstance,
  replaced: ReplacedAttempts,
  clusterKey: string | undefined,
): void {
  const path = `${replacedAttemptsPath}/:spanId(^[0-9a-f]{16}$)`;
  const onRequest = keyGuard(clusterKey, everyService);

  app.put<{ Params: { spanId: string } }>(path, { onRequest }, (request, reply) => {
    replaced.add(request.params.spanId);
    return reply.code(204).send();
  });
}
