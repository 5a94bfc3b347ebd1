import type { FastifyInstance, FastifyRequest } from 'fastify';
import { type FrontPageSettings, frontPagePath, loadShowcase } from '../../../operations/control/index.ts';
import { withoutToken } from '../access.ts';
import { builtPageFolder, sendFile } from '../page-files.ts';
import type { SupervisorControlAddress } from '../settings.ts';
import { addDemoRoutes, addExperimentRoutes, type LiveRouteOptions } from './live-routes.ts';
import { addManualRoutes } from './manual-routes.ts';
import type { FrontPageOverview, SystemOverview } from './wire.ts';

const frontPageRoutes = [frontPagePath, `${frontPagePath}/*`];

const emptyIntroduction = { description: '', question: '', page: { label: '', path: '' }, manual: {} };

/** The page asks every few seconds, and Node keeps a module's failure, so each is logged once. */
const loggedFailures = new Set<string>();

interface FrontPageOptions extends Omit<LiveRouteOptions, 'control' | 'dataFolder'>, FrontPageSettings {
  readonly control: SupervisorControlAddress | undefined;
  /** The value of `HOLDFAST_STARTED_AS`. */
  readonly startedAs: string | undefined;
  hasToken(request: FastifyRequest): boolean;
}

/** Serves the front page. Its files, the manual and the introduction need no token. */
export function addFrontPageRoutes(app: FastifyInstance, options: FrontPageOptions | undefined): void {
  app.get('/api/front-page', () => ({ path: options === undefined ? null : frontPagePath }));

  // A project without a showcase has no front page, although the console's files include it.
  if (options === undefined) {
    for (const path of frontPageRoutes) app.get(path, (_, reply) => reply.redirect('/'));
    return;
  }

  const { control, dataFolder, gatewayPort, systems, startedAs, hasToken } = options;

  for (const path of frontPageRoutes) {
    app.get(path, withoutToken, (_, reply) => sendFile(reply, builtPageFolder, '/start/index.html'));
  }
  app.get('/assets/*', withoutToken, ({ url }, reply) => sendFile(reply, builtPageFolder, url));
  addManualRoutes(app, hasToken);

  const isLocal = control !== undefined && dataFolder !== undefined;
  app.get('/api/showcases', withoutToken, async (request): Promise<FrontPageOverview> => {
    const localAccess = hasToken(request) ? 'live' : 'token-needed';
    return {
      access: isLocal ? localAccess : 'deployed',
      // Under `up`, services write this host into their links, and a browser keeps a session for each host.
      gatewayUrl: gatewayPort ? `http://${isLocal ? '127.0.0.1' : 'localhost'}:${gatewayPort}` : null,
      packageManager: startedAs?.startsWith('pnpm ') ? 'pnpm' : 'npm',
      systems: await Promise.all(systems.map((system) => overviewOf(system, options))),
    };
  });

  if (!isLocal) return;
  addExperimentRoutes(app, { ...options, control, dataFolder });
  addDemoRoutes(app, { ...options, control, dataFolder });
}

/** A showcase that throws fails only its own card. */
async function overviewOf(
  { name, services, module }: FrontPageSettings['systems'][number],
  { poller, log }: FrontPageOptions,
): Promise<SystemOverview> {
  const readiness = services.flatMap((service) => {
    const rows = poller.processesOf(service);
    return rows.length === 0 ? false : rows.map(({ state }) => state === 'ready');
  });

  try {
    const { introduction, demo, lessons = {} } = await loadShowcase(module);
    const { title, description, question, page, manual } = introduction;
    return {
      ...{ name, title, description, question, readiness, hasDemo: demo !== undefined },
      page: { label: page.label, path: page.path },
      manual: { ...manual },
      lessons: Object.entries(lessons).map(([key, lesson]) => ({
        name: key,
        question: lesson.question,
        description: lesson.description,
      })),
    };
  } catch (error) {
    if (!loggedFailures.has(module)) log.error({ status: 'showcase failed', system: name, error });
    loggedFailures.add(module);
    // The error is not shown, because this response needs no token.
    const problem = 'Its showcase cannot be loaded. See: npx holdfast logs console';
    return { ...emptyIntroduction, name, title: name, readiness, hasDemo: false, lessons: [], problem };
  }
}
