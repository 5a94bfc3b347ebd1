import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Breakage, builtInBugs } from '../../../foundation/host/index.ts';
import { keyHeader } from '../../../foundation/std/index.ts';

/**
 * Each deliberate bug affects one in `every` requests, so that the service seems to work. Stale reads are
 * harder to detect.
 */
const bugs: Readonly<Record<string, { methods: readonly string[]; every: number } | undefined>> = {
  'lost-write': { methods: ['POST', 'PUT'], every: 20 },
  'stale-read': { methods: ['GET'], every: 3 },
  'double-write': { methods: ['POST'], every: 20 },
} satisfies Record<(typeof builtInBugs)[number], unknown>;
const responsesKeptMax = 1_000;

interface KeptResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
}

/**
 * Injects one of the platform's deliberate bugs (`holdfast up --break`) in front of a service's handlers.
 * Requests with the cluster key are unaffected, so that a fault-injection test finds this bug and not its
 * side effects.
 */
export function injectDeliberateServiceBug(
  app: FastifyInstance,
  name: Breakage,
  ownAddress: () => string,
): void {
  const bug = bugs[name];
  if (bug === undefined) return;
  const isWrite = name !== 'stale-read';
  /**
   * The recorded responses that the bugs replay: the first response to each read, or the last response to
   * each kind of write.
   */
  const kept = new Map<string, KeptResponse>();
  let count = 0;
  const isAffected = ({ method, headers }: FastifyRequest): boolean =>
    headers[keyHeader] === undefined && bug.methods.includes(method);
  const kindOf = ({ method, url, routeOptions }: FastifyRequest): string =>
    `${method} ${isWrite ? routeOptions.url : url}`;

  app.addHook('preHandler', async (request, reply) => {
    if (!isAffected(request) || ++count % bug.every !== 0) return undefined;
    if (name === 'double-write') {
      const { method, url, body } = request;
      await fetch(`${ownAddress()}${url}`, { method, body: JSON.stringify(body) });
      return undefined;
    }
    const earlier = kept.get(kindOf(request));
    if (earlier === undefined) return undefined;
    return reply.code(earlier.status).type(earlier.type).send(earlier.body);
  });

  app.addHook('onSend', async (request, reply, body) => {
    const isComplete = typeof body === 'string' || Buffer.isBuffer(body);
    if (!isComplete || reply.statusCode >= 300 || !isAffected(request)) return;
    const kind = kindOf(request);
    if (!isWrite && kept.has(kind)) return;
    const type = String(reply.getHeader('content-type') ?? 'application/json');
    kept.set(kind, { status: reply.statusCode, type, body });
    const [oldest] = kept.keys();
    if (kept.size > responsesKeptMax) kept.delete(oldest as string);
  });
}
