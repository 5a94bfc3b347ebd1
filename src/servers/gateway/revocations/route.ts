import type { FastifyInstance } from 'fastify';
import {
  callerCheck,
  callerOf,
  everyService,
  type ServiceContext,
} from '../../../application/service/index.ts';
import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { GatewayRules } from '../config/index.ts';
import type { Revocations } from './revocations.ts';

/** Adds the route through which an issuer revokes a user's tokens. */
export function addRevocationRoute(
  app: FastifyInstance,
  { host, requireCaller }: ServiceContext,
  revocations: Revocations,
  rules: () => GatewayRules,
): void {
  app.post<{ Params: { user: string }; Querystring: { until_ms?: unknown } }>(
    '/_holdfast/revocations/:user',
    { onRequest: requireCaller('*') },
    async ({ params, query, socket }, reply) => {
      const hasIdentity = callerOf({ socket }) !== undefined;
      if (hasIdentity)
        callerCheck(host, issuersOf(rules()), 'the services that issue its tokens')({ socket });

      await revocations.revoke(params.user, revokedUntilMs(query.until_ms, host.clock));
      return reply.code(204).send();
    },
  );
}

/**
 * Returns the services that may revoke tokens: the issuer or, for an outside provider's tokens, any service.
 */
const issuersOf = ({ auth }: GatewayRules): readonly string[] =>
  auth !== undefined && 'service' in auth.keysAt ? [auth.keysAt.service] : everyService;

/**
 * Returns the issue time up to which tokens are revoked: the given time if it is in the past, and otherwise
 * now. Tokens issued later stay valid.
 */
function revokedUntilMs(given: unknown, clock: Clock): number {
  if (given === undefined) return clock.wallMs();
  if (typeof given === 'string' && /^\d{1,15}$/.test(given)) return Math.min(Number(given), clock.wallMs());
  throw new HoldfastError('invalid_argument', 'until_ms must be a time in milliseconds since 1970.');
}
