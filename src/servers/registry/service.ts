import type { FastifyInstance, FastifyRequest } from 'fastify';
import {
  checkClaim,
  defineService,
  type ServiceContext,
  type ServiceDefinition,
} from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Instance } from '../../network/calls/index.ts';
import {
  explain,
  incarnation,
  instanceId,
  limits,
  parsePosition,
  putBody,
  type RegistryStore,
  serviceName,
} from '../../network/registry/index.ts';
import { addInstanceRegistrationRoute, type ProbedInstanceRegistryHooks } from './classic/routes.ts';
import { openRegistryStore, type RegistryStoreSettings } from './open-store.ts';
import { listInstances, putRegistryInstance, removeInstance } from './store-calls.ts';
import { RegistryWatchStreams } from './watch-streams.ts';

export interface RegistryServiceOptions extends RegistryStoreSettings {
  /** How long a watcher may take to read what it was sent. */
  readonly watcherTakeMs?: number | undefined;
}

/** The registry as a service. It does not use discovery itself, and clients reach it by its address. */
export function registryService(options: RegistryServiceOptions = {}): ServiceDefinition {
  return defineService({
    name: 'registry',
    announce: false,
    limits: { bodyBytesMax: limits.bodyBytesMax },
    async http(app, context) {
      const { warmingMs, historyMax } = options;
      const { store, enrolments } = await openRegistryStore(context, { warmingMs, historyMax });
      app.addHook('onClose', async () => store.close());
      const streams = new RegistryWatchStreams(store, {
        clock: context.host.clock,
        takeMs: options.watcherTakeMs,
        onSlow: (service, why) => context.log.warn('watcher cut off', { service, why }),
      });
      const classic = await addInstanceRegistrationRoute(app, store, context, enrolments);
      addReadRoutes(app, store, streams, classic);
      addWriteRoutes(app, store, context, classic);
      context.onDrain(() => streams.close());
    },
  });
}

interface Identified {
  readonly Params: { readonly service: string; readonly id: string };
}

function addReadRoutes(
  app: FastifyInstance,
  store: RegistryStore,
  streams: RegistryWatchStreams,
  classic: ProbedInstanceRegistryHooks,
): void {
  app.get('/status', ({ host, socket }) => {
    const where = host === '' ? `${socket.localAddress}:${socket.localPort}` : host;
    return { message: `Service discovery running at http://${where} is alive!` };
  });

  app.get('/v1/services', async () => {
    const { position, warming, held, instances } = await listInstances(store, undefined);
    // The object has no prototype, so that `constructor` is a service name like any other.
    const services: Record<string, Instance[]> = Object.create(null);
    for (const { service, instance } of instances) {
      services[service] ??= [];
      services[service].push(instance);
    }
    return { revision: position.revision, warming, held, probesHeld: classic.held(), services };
  });

  app.get<{ Params: { service: string } }>('/v1/services/:service', async ({ params }) => {
    const { position, warming, instances } = await listInstances(store, readService(params.service));
    return { revision: position.revision, warming, instances: instances.map(({ instance }) => instance) };
  });

  // HEAD is disabled, because a HEAD request for a stream would never end.
  app.get('/v1/watch', { exposeHeadRoute: false }, (request, reply) => {
    const { service } = request.query as { readonly service?: unknown };
    const resume = request.headers['last-event-id'];
    const from = typeof resume === 'string' ? parsePosition(resume) : undefined;
    const watched = service === undefined ? undefined : readService(service);
    streams.open(reply.raw, { service: watched, from });
    reply.hijack();
  });
}

function addWriteRoutes(
  app: FastifyInstance,
  store: RegistryStore,
  { requireCaller }: ServiceContext,
  { endProbing }: ProbedInstanceRegistryHooks,
): void {
  const internal = { onRequest: requireCaller('*') };

  app.put<Identified>('/v1/services/:service/instances/:id', internal, async (request) => {
    const service = readService(request.params.service);
    checkClaim(request, service);
    const id = readId(request.params.id);
    const parsed = putBody.safeParse(request.body);
    if (!parsed.success) throw invalid(`The body is not an instance: ${explain(parsed.error)}.`);
    const { leaseMs, sequence, ...described } = parsed.data;
    return putRegistryInstance(store, { service, instance: { id, ...described }, leaseMs, sequence });
  });

  app.delete<Identified>('/v1/services/:service/instances/:id', internal, async (request) => {
    const service = readService(request.params.service);
    checkClaim(request, service);
    const id = readId(request.params.id);
    const gone = readIncarnation(request);
    const ended = await endProbing(service, id, gone);
    const outcome = await removeInstance(store, { service, id, incarnation: gone });
    return ended ? { ...outcome, removed: true } : outcome;
  });
}

function readService(value: unknown): string {
  const parsed = serviceName.safeParse(value);
  if (parsed.success) return parsed.data;
  throw invalid(`The service name ${quoted(value)} is not possible: it ${explain(parsed.error)}.`);
}

function readId(value: unknown): string {
  const parsed = instanceId.safeParse(value);
  if (parsed.success) return parsed.data;
  throw invalid(`The instance id ${quoted(value)} is not possible: it ${explain(parsed.error)}.`);
}

function readIncarnation(request: FastifyRequest): string {
  const { incarnation: value } = request.query as { readonly incarnation?: unknown };
  const parsed = incarnation.safeParse(value);
  if (parsed.success) return parsed.data;
  throw invalid('Name the incarnation to remove: ?incarnation=...');
}

const invalid = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);

function quoted(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > 80 ? `${text.slice(0, 80)}...` : text;
}
