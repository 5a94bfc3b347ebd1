import type { FastifyInstance } from 'fastify';
import type { Calls, InstanceState } from '../../../network/calls/index.ts';
import type { ServiceContext } from '../define.ts';
import { addFaultInjectionRoutes } from '../faults/faults.ts';
import { addUpstreamStatusRoute } from '../outbound/calls.ts';
import { internalPrefix } from '../paths.ts';
import { addReplacedAttemptRoute } from '../requests/replaced-route.ts';
import type { ProtocolServerContext } from '../requests/serving.ts';
import { effectiveSettingsOf } from '../settings/settings.ts';
import type { ServiceDatabase } from '../storage/database.ts';
import type { ServiceTelemetry } from '../telemetry/telemetry.ts';
import { addEjectionRoutes } from './ejection.ts';
import { addHealthRoutes } from './health.ts';
import { addMessageStreamRoute } from './message-route.ts';

interface PlatformParts {
  readonly serving: ProtocolServerContext;
  readonly database: ServiceDatabase;
  readonly telemetry: ServiceTelemetry;
  readonly allCalls: readonly Calls[];
  state(): InstanceState;
  areDatabasesReady(): boolean;
  notReadyReason(): string | undefined;
  setEjected(isEjected: boolean): Promise<InstanceState>;
}

/** Adds the endpoints that every service has. */
export function addPlatformRoutes(
  app: FastifyInstance,
  context: ServiceContext,
  parts: PlatformParts,
): void {
  const { host, env, requireKey } = context;
  const { intake, limits } = parts.serving;

  addHealthRoutes(app, parts.state, parts.areDatabasesReady, parts.notReadyReason);
  parts.database.addTo(app, context);
  parts.telemetry.addRoute(app);
  addFaultInjectionRoutes(app, host.faults, requireKey);
  addMessageStreamRoute(app, context);
  addEjectionRoutes(app, parts.setEjected, requireKey);
  addReplacedAttemptRoute(app, intake.replaced, context);
  addUpstreamStatusRoute(app, parts.allCalls, requireKey);
  app.get(`${internalPrefix}settings`, { onRequest: requireKey }, () => effectiveSettingsOf(env, limits));
}
