import type { FastifyInstance } from 'fastify';
import { formatEvent, type ServiceContext, startEventStream } from '../../../application/service/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type FrontPageSettings, loadShowcase } from '../../../operations/control/index.ts';
import type { Showcase, ShowcaseDemo } from '../../../operations/topology/index.ts';
import type { AuditLogRecorder } from '../audit.ts';
import { showcaseContextOf } from './context.ts';
import { limits } from './limits.ts';
import { ExperimentSession, type ExperimentSessionOptions } from './session.ts';
import type { ExperimentFrame } from './wire.ts';

/** The routes of experiments and demos. They need the token, and exist only under `holdfast up`. */

export interface LiveRouteOptions
  extends ExperimentSessionOptions,
    Pick<ServiceContext, 'log' | 'onDrain'> {
  readonly systems: FrontPageSettings['systems'];
  readonly audit: AuditLogRecorder;
}

type WithParams<Name extends string> = { Params: Record<Name, string> };

function showcaseOf(name: string, { systems }: LiveRouteOptions): Promise<Showcase> {
  const system = systems.find((each) => each.name === name);
  if (system === undefined) throw new HoldfastError('not_found', `There is no showcase of ${name}.`);
  return loadShowcase(system.module);
}

export function addExperimentRoutes(app: FastifyInstance, options: LiveRouteOptions): void {
  const { audit, log, onDrain } = options;
  const sessions = new Map<string, ExperimentSession>();
  onDrain(() => {
    for (const session of sessions.values()) session.end();
  });

  const streamPath = '/api/showcases/:system/experiment';
  app.get<WithParams<'system'>>(streamPath, { exposeHeadRoute: false }, async ({ params }, reply) => {
    const showcase = await showcaseOf(params.system, options);
    if (sessions.size >= limits.sessionsMax) {
      throw new HoldfastError('resource_exhausted', 'Too many experiments are open. Close one.');
    }

    const session = new ExperimentSession(params.system, showcase, options);
    const stream = reply.hijack().raw;
    if (stream.destroyed) return;
    sessions.set(session.id, session);
    stream.once('close', () => session.end());
    startEventStream(stream);

    // Each frame is complete, so a page that reads slowly can miss some.
    const send = (frame: ExperimentFrame): void => {
      if (!stream.writableNeedDrain) stream.write(formatEvent('frame', frame));
    };
    await session.follow(send).catch((error: unknown) => {
      log.warn('an experiment ended with an error', { system: params.system, error: describeError(error) });
    });
    sessions.delete(session.id);
    stream.end();
  });

  app.post<WithParams<'session' | 'action'>>('/api/experiments/:session/:action', ({ params, ip }) => {
    const session = sessions.get(params.session);
    if (session === undefined)
      throw new HoldfastError('not_found', 'This experiment has ended. Reload it.');

    const action = session.actionOf(params.action);
    return audit(
      `experiment ${session.system}: ${action.label}`,
      ip,
      session.run(action),
      ({ text }) => text,
    );
  });
}

export function addDemoRoutes(app: FastifyInstance, options: LiveRouteOptions): void {
  const context = showcaseContextOf(options);
  const demoOf = async (system: string): Promise<ShowcaseDemo> => {
    const { demo } = await showcaseOf(system, options);
    if (demo === undefined) throw new HoldfastError('not_found', `${system} has no demo.`);
    return demo;
  };
  const unavailable = (cause: Error): never => {
    throw new HoldfastError('failed_precondition', cause.message, { cause });
  };

  app.get<WithParams<'system'>>('/api/showcases/:system/demo', async ({ params }) => {
    const demo = await demoOf(params.system);
    return { view: await demo.view(context).catch(unavailable) };
  });

  app.post<WithParams<'system' | 'entrance'>>('/api/showcases/:system/demo/:entrance', async (request) => {
    const { system, entrance } = request.params;
    const entered = (await demoOf(system)).enter(entrance, context).catch(unavailable);
    return { url: await options.audit(`enter ${system} as ${entrance}`, request.ip, entered) };
  });
}
