import type { FastifyInstance } from 'fastify';
import type { Settings } from '../../application/service/index.ts';
import type { GatewayState } from '../gateway/state.ts';
import type { InstanceClient, InstanceResponses } from './instance-client.ts';

/** The effective settings of a service, as each of its instances reports them. */
export interface EffectiveServiceConfig {
  readonly instances: InstanceResponses<Settings>;
  /** The gateway's routes, or null for any other service. */
  readonly gateway: GatewayState | null;
}

export function addEffectiveConfigRoute(app: FastifyInstance, client: InstanceClient): void {
  app.get<{ Params: { service: string } }>('/api/config/:service', async ({ params: { service } }) => {
    const instances = await client.each<Settings>(service, '/_holdfast/settings');
    const gateway =
      service === 'gateway' ? await client.first<GatewayState>(service, '/_holdfast/gateway') : null;
    return { instances, gateway: gateway ?? null } satisfies EffectiveServiceConfig;
  });
}
