import type { FastifyInstance } from 'fastify';
import {
  admitsLabClients,
  type JsonRoute,
  type JsonRouteRequest,
  type JsonRouteResponse,
  keyCheck,
  type ServiceContext,
  serveRoutes,
} from 'holdfast/service';
import { unreachable } from 'holdfast/std';
import { errorResponse, purchaseRefusalResponses } from '../errors.ts';
import type { Product } from '../product.ts';
import { dataResponse, routeEndings, withTrailingSlashes } from '../routes.ts';
import { priceHeader, settledHeader, unitsTakenHeader } from '../wire.ts';
import type { Catalog, StockReservationResult } from './catalog.ts';
import type { ProductQuantity } from './core/entries.ts';
import type { Order } from './core/ledger.ts';
import { quantityLeft, type Stock, type StockedProduct } from './core/stock.ts';
import { limits } from './limits.ts';
import { productsToCsv } from './products-file.ts';
import { asLabReservation, parseTake, productNameFromUrl, requestIdOf } from './requests.ts';

/**
 * The errors for a failed disk write. Nothing was changed, except perhaps after a timeout; a retry with the
 * same id returns the outcome.
 */
const unwritten = {
  full: 'the disk is full: nothing was changed; free disk space, or try again later',
  busy: 'too many writes are pending: nothing was changed; try again later',
  late: 'the write timed out: repeat the request with the same request_id to learn its outcome',
} as const;

/** Registers the catalog's routes. All but the CSV file are served over HTTP and over links. */
export function addCatalogRoutes(
  app: FastifyInstance,
  catalog: Catalog,
  context: ServiceContext,
): Promise<void> {
  for (const end of routeEndings) {
    app.get(`/catalog.csv${end}`, async (_request, reply) => {
      const products = await read(catalog, productsOf);
      return reply.type('text/csv; charset=utf-8').send(productsToCsv(products));
    });
  }

  const routes = [...productRoutes(catalog), ...stockLedgerRoutes(catalog, context)];
  return serveRoutes(app, context, withTrailingSlashes(routes));
}

/** The public routes for product lookups. */
function productRoutes(catalog: Catalog): JsonRoute[] {
  async function lookUp(name = ''): Promise<JsonRouteResponse> {
    const holding = await read(catalog, (stock) => stock.of(name));
    return holding === undefined
      ? errorResponse(404, 'product not found')
      : dataResponse(productOf(holding));
  }

  return [
    { method: 'GET', path: '/products', handle: async () => dataResponse(await read(catalog, productsOf)) },
    { method: 'GET', path: '/products/:name', handle: ({ params }) => lookUp(params.name) },
    { method: 'GET', path: '/product', handle: ({ url }) => lookUp(productNameFromUrl(url)) },
  ];
}

/** The internal routes, for the order service and for operators. */
function stockLedgerRoutes(catalog: Catalog, { env }: ServiceContext): JsonRoute[] {
  const callers = ['toystore-order'];
  const isLab = admitsLabClients(env);
  const hasKey = keyCheck(env.clusterKey);

  async function take({ url, body, headers }: JsonRouteRequest): Promise<JsonRouteResponse> {
    const wanted = parseTake(url, body);
    if (!('id' in wanted)) return withdraw(catalog, wanted);

    const order = isLab && !hasKey(headers) ? asLabReservation(wanted) : wanted;
    const { result, unitsTaken } = await reserve(catalog, order);
    if (result.kind !== 'taken') return refusalOf(result);

    // Echo the id as it was sent, since a number may have arrived as a string.
    const { request_id } = body as { readonly request_id: unknown };
    const price = String(catalog.priceOf(result.pieces.name));
    const facts = { [priceHeader]: price, [unitsTakenHeader]: String(unitsTaken) };
    return dataResponse({ request_id, ...result.pieces }, facts);
  }

  async function release({ params }: JsonRouteRequest): Promise<JsonRouteResponse> {
    const id = requestIdOf(params.id);
    const result = await new Promise<StockReservationResult>((resolve) => catalog.release(id, resolve));
    if (result.kind === 'unwritten') return refusalOf(result);
    return dataResponse({ request_id: id, released: result.kind === 'released' && result.isBack });
  }

  async function listAccounts(): Promise<JsonRouteResponse> {
    return dataResponse(await read(catalog, (stock) => stock.holdings.map(accountOf)));
  }

  return [
    { method: 'POST', path: '/orders', callers: isLab ? undefined : callers, handle: take },
    { method: 'DELETE', path: '/orders/:id', callers, handle: release },
    { method: 'GET', path: '/ledger', callers, handle: listAccounts },
  ];
}

function reserve(
  catalog: Catalog,
  order: Order,
): Promise<{ result: StockReservationResult; unitsTaken: number }> {
  return new Promise((resolve) =>
    catalog.take(order, (result, unitsTaken) => resolve({ result, unitsTaken })),
  );
}

async function withdraw(catalog: Catalog, pieces: ProductQuantity): Promise<JsonRouteResponse> {
  const result = await new Promise<StockReservationResult>((resolve) => catalog.withdraw(pieces, resolve));
  if (result.kind === 'taken') return dataResponse(result.pieces);

  // Without an id, a retry could take the stock twice.
  const isOutcomeUnknown = result.kind === 'unwritten' && result.why === 'late';
  if (isOutcomeUnknown) return errorResponse(504, 'the write timed out: the stock may still be taken');
  return refusalOf(result);
}

function read<Found>(catalog: Catalog, pick: (stock: Stock) => Found): Promise<Found> {
  return new Promise((resolve) => catalog.read(pick, resolve));
}

const productOf = (holding: StockedProduct): Product => ({
  ...holding.product,
  quantity: quantityLeft(holding),
});

const productsOf = (stock: Stock) => stock.holdings.map(productOf);

/** Returns a product's stock movements. */
const accountOf = (holding: StockedProduct) => {
  const { product, restocked, taken, released, withdrawn } = holding;
  const { name, quantity: initial } = product;
  return { name, initial, restocked, taken, released, withdrawn, left: quantityLeft(holding) };
};

function refusalOf(result: Exclude<StockReservationResult, { kind: 'taken' }>): JsonRouteResponse {
  switch (result.kind) {
    case 'refused':
      return errorResponse(...purchaseRefusalResponses[result.why]);
    case 'released':
      return errorResponse(409, 'the request was released: it takes no stock any more');
    case 'settled': {
      const message = 'the request was settled long ago: it takes no stock any more';
      return errorResponse(409, message, { [settledHeader]: 'true' });
    }
    case 'unwritten':
      return errorResponse(503, unwritten[result.why], { 'retry-after': String(limits.retryAfterS) });
    default:
      return unreachable(result);
  }
}
