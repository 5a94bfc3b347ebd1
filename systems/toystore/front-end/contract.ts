import { defineApi } from 'holdfast';
import { z } from 'zod';
import { Product } from '../product.ts';

const wrongQuantity = 'quantity must be a whole number, 1 or more';

/** A quantity beyond the safe integer range is capped, since it exceeds the stock anyway. */
const countable = (quantity: number | string): number =>
  Math.min(Number(quantity), Number.MAX_SAFE_INTEGER);

const Quantity = z
  .number(wrongQuantity)
  .min(1, wrongQuantity)
  .refine(Number.isInteger, wrongQuantity)
  .meta({ type: 'integer' })
  .overwrite(countable);
const QuantityInPath = z
  .string()
  .regex(/^0*[1-9]\d*$/, wrongQuantity)
  .transform(countable);

const body = <Shape extends z.ZodRawShape>(example: string, shape: Shape) =>
  z.object(shape, `the body must be a JSON object such as ${example}`);

export const Purchase = body('{"name":"Tux","quantity":1}', {
  name: z.string('name must be a text'),
  quantity: Quantity,
});

/** Yields NaN for a number that no order can have, such as -1 or 1.5: that order is not found. */
export const OrderNumber = z
  .string()
  .regex(/^([+-]?(\d+\.?\d*|\.\d+)([eE][+-]?\d+)?)?$/, 'the order number must be a number')
  .transform((text) =>
    /^\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : Number.NaN,
  );

const Order = z.object({
  number: z.int(),
  name: z.string(),
  quantity: z.int(),
  price: z.number().optional().describe('The price of one toy when it was bought'),
  'Toy name': z.string().optional().describe('Only with --lab'),
  Quantity: z.int().optional().describe('Only with --lab'),
});
export type Order = z.infer<typeof Order>;

/** A request may wait for the order service to elect a leader, or for the catalog to restart. */
export const toystoreRequestTimeoutMs = 12_000;

const successOf = <Data extends z.ZodType>(data: Data) => z.object({ status: z.literal('success'), data });
const ErrorBody = z.object({
  status: z.literal('error'),
  error: z.object({ code: z.int(), message: z.string() }),
});

const notFound = { not_found: { status: 404 } };

const purchase = {
  headers: z.object({ 'Idempotency-Key': z.string().optional() }),
  output: successOf(z.object({ order_number: z.int() })),
  errors: {
    ...notFound,
    out_of_stock: { status: 400 },
    key_reused: { status: 409 },
    key_too_large: { status: 431 },
  },
  timeoutMs: toystoreRequestTimeoutMs,
};

/** The toy store's public API. `aliases.ts` has further URLs for its lookups. */
export const ToystoreApi = defineApi(
  'toystore',
  {
    products: {
      http: 'GET /products',
      summary: 'Lists the whole catalog',
      ignoresBody: true,
      output: successOf(z.array(Product)),
      timeoutMs: toystoreRequestTimeoutMs,
    },
    product: {
      http: 'GET /products/:name',
      summary: 'Looks a product up',
      ignoresBody: true,
      input: z.object({ name: z.string() }),
      output: successOf(Product),
      errors: notFound,
      timeoutMs: toystoreRequestTimeoutMs,
    },
    buy: {
      http: 'POST /orders',
      summary: 'Buys a product, once for each Idempotency-Key',
      input: Purchase,
      ...purchase,
    },
    buyToy: {
      http: 'POST /order',
      summary: 'Buys a product, which the body calls toy',
      input: body('{"toy":"Tux","quantity":1}', {
        toy: z.string('toy must be a text'),
        quantity: Quantity,
      }),
      ...purchase,
    },
    buyNamed: {
      http: 'POST /orders/:name',
      summary: 'Buys the product in the path',
      input: body('{"quantity":1}', { name: z.string(), quantity: Quantity }),
      ...purchase,
    },
    buyByPath: {
      http: 'POST /orders/:name/:quantity',
      summary: 'Buys the product and the quantity in the path',
      ignoresBody: true,
      input: z.object({ name: z.string(), quantity: QuantityInPath }),
      ...purchase,
    },
    order: {
      http: 'GET /orders/:number',
      summary: 'Looks an order up',
      ignoresBody: true,
      input: z.object({ number: OrderNumber }),
      output: successOf(Order),
      errors: notFound,
      timeoutMs: toystoreRequestTimeoutMs,
    },
  },
  { prefix: '/toystore', errorBody: ErrorBody },
);
