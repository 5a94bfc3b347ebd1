import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { Credentials, Gateways, identityHeader } from 'holdfast/identity';
import { isLabMode, type ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { z } from 'zod';
import { notAllowed, tokensOf } from '../chat/callers.ts';
import { checkAt } from '../chat/people.ts';
import { firstOf, idIn, placeOf } from '../requests.ts';
import { badCredentials, identityOf } from '../tokens.ts';
import { toCsv } from './csv.ts';
import type { Etl } from './etl.ts';
import { type DateRange, reportBarber, reportBarbers } from './reports.ts';
import type { Warehouse } from './warehouse.ts';
import { type BarberRow, type Figures, noFigures } from './wire.ts';

type Query = Readonly<Record<string, string | readonly string[] | undefined>>;

const figureNames = Object.keys(noFigures) as (keyof Figures)[];
const barberColumns: (keyof BarberRow)[] = ['employee_id', 'first_name', 'last_name', 'rating'];

/** Registers the routes that the gateway exposes. */
export function analyticsRoutes(
  app: FastifyInstance,
  { warehouse, etl }: { readonly warehouse: Warehouse; readonly etl: Etl },
  context: ServiceContext,
): void {
  const authorize = authorizer(app, context);
  const asFile = (name: string) => ({
    'content-type': 'text/csv; charset=utf-8',
    'content-disposition': `attachment; filename="${name}.csv"`,
  });

  app.get<{ Querystring: Query }>('/barbers', async ({ headers, query }, reply) => {
    await authorize(headers);
    const isCsv = wantsCsv(query);
    const report = await reportBarbers(warehouse, rangeIn(query));
    if (!isCsv) return report;
    return reply.headers(asFile('barbers')).send(toCsv([...barberColumns, ...figureNames], report.barbers));
  });

  app.get<{ Querystring: Query; Params: { id: string } }>('/barbers/:id', async (request, reply) => {
    const id = idIn(request.params.id) ?? 0;
    await authorize(request.headers, id);
    const isCsv = wantsCsv(request.query);
    const report = await reportBarber(warehouse, id, rangeIn(request.query));
    if (report === undefined) throw new HoldfastError('not_found', 'Barber not found.');
    if (!isCsv) return report;
    return reply.headers(asFile(`barber-${id}`)).send(toCsv(['date', ...figureNames], report.days));
  });

  app.post('/etl/run', async ({ headers }) => {
    await authorize(headers);
    return etl.run();
  });

  app.get('/utilities/status', ({ raw }, reply) =>
    reply
      .code(202)
      .send({ message: `The instance of analyticsService running on ${placeOf(raw.socket)} is alive!` }),
  );
}

/** Returns a check that lets in admins, and the barber with the given id. */
function authorizer(app: FastifyInstance, context: ServiceContext) {
  const { calls, env, host, log } = context;
  if (isLabMode(env)) {
    log.warn("AUTH=lab: ANY CLIENT may read all barbers' statistics.");
    return async (): Promise<void> => {};
  }
  const gateways = new Gateways(context);
  app.addHook('onClose', async () => gateways.close());
  const tokens = tokensOf(calls);
  const credentials = new Credentials({ service: 'analytics', gateways, tokens, clock: host.clock });
  const check = checkAt(context);
  return async (headers: IncomingHttpHeaders, barberId?: number): Promise<void> => {
    const { user, claims } = await identityOf(credentials, headers);
    const id = idIn(user) ?? 0;
    // A gateway knows which sessions have ended. For a token that comes directly, authen is queried.
    if (headers[identityHeader] === undefined && (await check(id))?.session !== claims.session)
      throw badCredentials();
    const isOwn = claims.user_type === 'employee' && id === barberId;
    if (claims.user_type !== 'admin' && !isOwn) throw notAllowed();
  };
}

function wantsCsv(query: Query): boolean {
  const format = firstOf(query.format) || 'json';
  if (format !== 'json' && format !== 'csv') throw invalid('format must be json or csv.');
  return format === 'csv';
}

function rangeIn(query: Query): DateRange {
  const [from, to] = [dateIn(query, 'from'), dateIn(query, 'to')];
  if (from !== undefined && to !== undefined && from > to) throw invalid('from must not be after to.');
  return { from, to };
}

const [DateText, TimeText] = [z.iso.date(), z.iso.datetime({ offset: true })];

/** A time stands for the UTC day that it is in. */
function dateIn(query: Query, name: string): string | undefined {
  // An unescaped `+` of an offset arrives as a space.
  const text = firstOf(query[name]).toUpperCase().replace(' ', '+');
  if (text === '') return undefined;
  const date = TimeText.safeParse(text).success ? new Date(text).toISOString().slice(0, 10) : text;
  if (DateText.safeParse(date).success) return date;
  throw invalid(`${name} must be a date such as 2027-03-28.`);
}

const invalid = (text: string): HoldfastError => new HoldfastError('invalid_argument', text);
