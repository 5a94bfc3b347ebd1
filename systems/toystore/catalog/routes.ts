import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { admitsLabClients, guardUnlessLab, type ServiceContext } from 'holdfast/service';
import { unreachable } from 'holdfast/std';
import { purchaseRefusalResponses, sendError } from '../errors.ts';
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

/** Each route also accepts one trailing slash. */
const ends = ['', '/'];

/** Registers the public routes for product lookups. */
export function addProductRoutes(app: FastifyInstance, catalog: Catalog): void {
  for (const end of ends) {
    app.get(`/products${end}`, async () => {
      return { data: await read(catalog, (stock) => stock.holdings.map(productOf)) };
    });
    app.get(`/catalog.csv${end}`, async (_request, reply) => {
      const products = await read(catalog, (stock) => stock.holdings.map(productOf));
      return reply.type('text/csv; charset=utf-8').send(productsToCsv(products));
    });
    app.get<{ Params: { name: string } }>(`/products/:name${end}`, ({ params }, reply) =>
      lookUp(params.name, reply),
    );
    app.get(`/product${end}`, ({ url }, reply) => lookUp(productNameFromUrl(url), reply));
  }

  async function lookUp(name: string, reply: FastifyReply) {
    const holding = await read(catalog, (stock) => stock.of(name));
    if (holding === undefined) return sendError(reply, 404, 'product not found');
    return { data: productOf(holding) };
  }
}

/** Registers the ledger routes, for the order service and for operators. */
export function addStockLedgerRoutes(
  app: FastifyInstance,
  catalog: Catalog,
  context: ServiceContext,
): void {
  const guard = { onRequest: context.requireCaller('toystore-order') };
  const labGuard = { onRequest: guardUnlessLab(context.env, guard.onRequest) };
  const isLab = admitsLabClients(context.env);
  const lacksKey = (request: FastifyRequest, reply: FastifyReply): Promise<boolean> =>
    new Promise((resolve) =>
      guard.onRequest.call(app, request, reply, (error) => resolve(error !== undefined)),
    );

  for (const end of ends) {
    app.post(`/orders${end}`, labGuard, async (request, reply) => {
      const { url, body } = request;
      const take = parseTake(url, body);
      if (!('id' in take)) return withdraw(catalog, take, reply);

      const order = isLab && (await lacksKey(request, reply)) ? asLabReservation(take) : take;
      const { result, unitsTaken } = await reserve(catalog, order);
      if (result.kind !== 'taken') return sendRefusal(reply, result);

      // Echo the id as it was sent, since a number may have arrived as a string.
      const { request_id } = body as { readonly request_id: unknown };
      reply.header(priceHeader, catalog.priceOf(result.pieces.name));
      reply.header(unitsTakenHeader, unitsTaken);
      return { data: { request_id, ...result.pieces } };
    });
    app.delete<{ Params: { id: string } }>(`/orders/:id${end}`, guard, async ({ params }, reply) => {
      const id = requestIdOf(params.id);
      const result = await new Promise<StockReservationResult>((resolve) => catalog.release(id, resolve));
      return result.kind === 'unwritten'
        ? sendRefusal(reply, result)
        : { data: { request_id: id, released: result.kind === 'released' && result.isBack } };
    });
    app.get(`/ledger${end}`, guard, async () => {
      return { data: await read(catalog, (stock) => stock.holdings.map(accountOf)) };
    });
  }
}

function reserve(
  catalog: Catalog,
  order: Order,
): Promise<{ result: StockReservationResult; unitsTaken: number }> {
  return new Promise((resolve) =>
    catalog.take(order, (result, unitsTaken) => resolve({ result, unitsTaken })),
  );
}

async function withdraw(catalog: Catalog, pieces: ProductQuantity, reply: FastifyReply) {
  const result = await new Promise<StockReservationResult>((resolve) => catalog.withdraw(pieces, resolve));
  if (result.kind === 'taken') return { data: result.pieces };

  // Without an id, a retry could take the stock twice.
  const isOutcomeUnknown = result.kind === 'unwritten' && result.why === 'late';
  if (isOutcomeUnknown) return sendError(reply, 504, 'the write timed out: the stock may still be taken');
  return sendRefusal(reply, result);
}

function read<Found>(catalog: Catalog, pick: (stock: Stock) => Found): Promise<Found> {
  return new Promise((resolve) => catalog.read(pick, resolve));
}

const productOf = (holding: StockedProduct) => {
  return { name: holding.name, price: holding.price, quantity: quantityLeft(holding) };
};

/** Returns a product's stock movements. */
const accountOf = (holding: StockedProduct) => {
  const { name, quantity: initial, restocked, taken, released, withdrawn } = holding;
  return { name, initial, restocked, taken, released, withdrawn, left: quantityLeft(holding) };
};

function sendRefusal(
  reply: FastifyReply,
  result: Exclude<StockReservationResult, { kind: 'taken' }>,
): FastifyReply {
  switch (result.kind) {
    case 'refused':
      return sendError(reply, ...purchaseRefusalResponses[result.why]);
    case 'released':
      return sendError(reply, 409, 'the request was released: it takes no stock any more');
    case 'settled':
      reply.header(settledHeader, 'true');
      return sendError(reply, 409, 'the request was settled long ago: it takes no stock any more');
    case 'unwritten':
      reply.header('retry-after', String(limits.retryAfterS));
      return sendError(reply, 503, unwritten[result.why]);
    default:
      return unreachable(result);
  }
}
