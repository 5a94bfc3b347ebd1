import type { FastifyInstance } from 'fastify';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { KeyVersion } from '../../storage/causal-store/index.ts';
import type { InstanceClient, InstanceResponses } from './instance-client.ts';

/** Each replica's version of a key in a causal store, or null if it has seen no write to that key. */
export interface KeyVersionsByReplica {
  readonly replicas: InstanceResponses<VersionResponse>;
}

interface VersionResponse {
  readonly version: KeyVersion | null;
}

export function addKeyVersionRoute(app: FastifyInstance, client: InstanceClient): void {
  app.get<{ Params: { service: string }; Querystring: { key?: unknown } }>(
    '/api/versions/:service',
    async ({ params: { service }, query: { key } }) => {
      if (typeof key !== 'string') throw new HoldfastError('invalid_argument', 'Name one key: ?key=a');
      const path = `/_holdfast/version?key=${encodeURIComponent(key)}`;
      return { replicas: await client.each<VersionResponse>(service, path) } satisfies KeyVersionsByReplica;
    },
  );
}
