import { rmSync, writeFileSync } from 'node:fs';
import type { FastifyInstance } from 'fastify';
import { formatEvent, type ServiceContext, startEventStream } from '../../../application/service/index.ts';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { type FrontPageSettings, loadShowcase, watchedFileIn } from '../../../operations/control/index.ts';
import type { Showcase, ShowcaseDemo } from '../../../operations/topology/index.ts';
import type { AuditLogRecorder } from '../audit.ts';
import type { InstancePoller } from '../poller.ts';
import type { SupervisorControlAddress } from '../settings.ts';
import { codeViewOf } from './code.ts';
import { showcaseContextOf } from './context.ts';
import { HeldDrill } from './held-drill.ts';
import { limits } from './limits.ts';
import { ExperimentSession, type ExperimentSessionOptions } from './session.ts';
import type { ExperimentFrame } from './wire.ts';

/** The routes of experiments and demos. They need the token, and exist only under `holdfast up`. */

export interface LiveRouteOptions
  extends Omit<ExperimentSessionOptions, 'drill'>,
    Pick<ServiceContext, 'onDrain'> {
  readonly control: SupervisorControlAddress;
  readonly systems: FrontPageSettings['systems'];
  readonly audit: AuditLogRecorder;
  readonly poller: InstancePoller;
}

type WithParams<Name extends string> = { Params: Record<Name, string> };

function systemNamed(name: string, { systems }: LiveRouteOptions): FrontPageSettings['systems'][number] {
  const system = systems.find((each) => each.name === name);
  if (system === undefined) throw new HoldfastError('not_found', `There is no showcase of ${name}.`);
  return system;
}

const showcaseOf = (name: string, options: LiveRouteOptions): Promise<Showcase> =>
  loadShowcase(systemNamed(name, options).module);

type Lesson = Pick<Showcase, 'createExperiment'> & { readonly question: string };

function lessonOf(showcase: Showcase, name: string | undefined): Lesson {
  if (name === undefined) return { ...showcase, question: showcase.introduction.question };

  const lesson = Object.entries(showcase.lessons ?? {}).find(([key]) => key === name)?.[1];
  if (lesson === undefined) throw new HoldfastError('not_found', 'This showcase has no such lesson.');
  return lesson;
}

export function addExperimentRoutes(app: FastifyInstance, options: LiveRouteOptions): void {
  const { log, onDrain, control, platform, dataFolder } = options;
  const sessions = new Map<string, ExperimentSession>();
  /** The questions of the sessions whose page is still open, by their id. */
  const openTitles = new Map<string, string>();
  const drill = new HeldDrill(control, platform, (event) => options.poller.noteDrill(event));
  const updateWatchedFile = (): void => {
    if (sessions.size > 0) writeFileSync(watchedFileIn(dataFolder), '');
    else rmSync(watchedFileIn(dataFolder), { force: true });
  };
  updateWatchedFile();
  onDrain(() => {
    for (const session of sessions.values()) session.end();
  });

  type StreamRoute = WithParams<'system'> & { Querystring: { lesson?: string } };
  const streamPath = '/api/showcases/:system/experiment';
  app.get<StreamRoute>(streamPath, { exposeHeadRoute: false }, async ({ params, query }, reply) => {
    const lesson = lessonOf(await showcaseOf(params.system, options), query.lesson);
    // A browser cannot read an error response to an event stream. After this one, it reconnects by itself.
    if (openTitles.size >= limits.sessionsMax) {
      startEventStream(reply.hijack().raw);
      reply.raw.end(formatEvent('full', [...openTitles.values()]));
      return;
    }

    const session = new ExperimentSession(systemNamed(params.system, options), lesson, {
      ...options,
      drill,
    });
    const stream = reply.hijack().raw;
    if (stream.destroyed) return;
    startEventStream(stream);
    sessions.set(session.id, session);
    openTitles.set(session.id, lesson.question);
    updateWatchedFile();
    stream.once('close', () => {
      openTitles.delete(session.id);
      session.end();
    });

    // Each frame is complete, so a page that reads slowly can miss some.
    const send = (frame: ExperimentFrame): void => {
      if (!stream.writableNeedDrain) stream.write(formatEvent('frame', frame));
    };
    await session.follow(send).catch((error: unknown) => {
      log.warn('an experiment ended with an error', { system: params.system, error: describeError(error) });
    });
    sessions.delete(session.id);
    updateWatchedFile();
    stream.end();
  });

  addSessionRoutes(app, sessions, options.audit);
}

function addSessionRoutes(
  app: FastifyInstance,
  sessions: ReadonlyMap<string, ExperimentSession>,
  audit: AuditLogRecorder,
): void {
  const sessionOf = (id: string): ExperimentSession => {
    const session = sessions.get(id);
    if (session === undefined)
      throw new HoldfastError('not_found', 'This experiment has ended. Reload it.');
    return session;
  };

  app.post<WithParams<'session' | 'action'>>('/api/experiments/:session/:action', ({ params, ip }) => {
    const session = sessionOf(params.session);
    const action = session.actionOf(params.action);
    return audit(
      `experiment ${session.system}: ${action.label}`,
      ip,
      session.run(action),
      ({ text }) => text,
    );
  });

  app.get<WithParams<'session' | 'action'>>('/api/experiments/:session/:action/replay', ({ params }) => {
    const session = sessionOf(params.session);
    return session.replayOf(session.actionOf(params.action));
  });

  app.get<WithParams<'session'>>('/api/experiments/:session/code', ({ params }) =>
    codeViewOf(sessionOf(params.session).code),
  );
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
