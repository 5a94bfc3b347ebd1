import { randomUUID } from 'node:crypto';
import type { CommandContext, SystemCommand, SystemLoad } from 'holdfast/topology';
import type { Order } from './front-end/contract.ts';
import { loadTestCliOptions } from './load/settings.ts';
import type { Product } from './product.ts';

/** `holdfast toystore toys`: the catalog as customers see it. */
export const listToysCommand: SystemCommand = {
  name: 'toys',
  summary: 'show the toys with their prices, and how many are left',
  usage: '[name]',
  async run(context) {
    const [name, ...rest] = context.args;
    if (rest.length > 0) return misused(context, 'toys [name]');
    const path = name === undefined ? '/products' : `/products/${encodeURIComponent(name)}`;
    const data = await call<Product | Product[]>(context, path);
    if (data === undefined) return 1;
    const found = [data].flat();
    const width = Math.max(...found.map((toy) => toy.name.length));
    for (const { name: toy, price, quantity } of found) {
      context.print(
        `${toy.padEnd(width)}  ${price.toFixed(2).padStart(8)}  ${`${quantity}`.padStart(6)} left`,
      );
    }
    return 0;
  },
};

/** The command `holdfast toystore buy Tux 2`, which places an order. */
export const buyCommand: SystemCommand = {
  name: 'buy',
  summary: 'order a toy, one of it unless specified otherwise',
  usage: '<name> [quantity]',
  async run(context) {
    const [name, quantity = '1', ...rest] = context.args;
    if (name === undefined || !/^\d{1,9}$/.test(quantity) || rest.length > 0) {
      return misused(context, 'buy <name> [quantity]');
    }
    const data = await call<{ order_number: number }>(context, '/orders', {
      name,
      quantity: Number(quantity),
    });
    if (data === undefined) return 1;
    const { order_number: number } = data;
    context.print(
      `Order ${number}: ${quantity} ${name}. Look it up with: npx holdfast toystore order ${number}`,
    );
    return 0;
  },
};

/** The command `holdfast toystore order 0`, which shows an order by its number. */
export const showOrderCommand: SystemCommand = {
  name: 'order',
  summary: 'look an order up by its number',
  usage: '<number>',
  async run(context) {
    const [number = '', ...rest] = context.args;
    if (!/^\d{1,15}$/.test(number) || rest.length > 0) return misused(context, 'order <number>');
    const data = await call<Order>(context, `/orders/${number}`);
    if (data === undefined) return 1;
    context.print(`Order ${number}: ${data.quantity} ${data.name}`);
    return 0;
  },
};

/** `holdfast load toystore`. Its modules are imported only when it runs. */
export const toystoreLoadTestCommand: SystemLoad = {
  summary: 'customers look toys up, order, and read back what they ordered; replicas may be killed',
  options: loadTestCliOptions,
  run: async (context) => (await import('./load/command.ts')).runToystoreLoadTestCommand(context),
};

function misused(context: CommandContext, usage: string): number {
  context.complain(`Usage: npx holdfast toystore ${usage}`);
  return 2;
}

/** Returns the front end's response. On an error it prints the reason and returns undefined. */
async function call<Data>(
  context: CommandContext,
  path: string,
  body?: unknown,
): Promise<Data | undefined> {
  const address = context.addressOf('toystore');
  // The idempotency key makes every retry the same order.
  const headers = { 'idempotency-key': randomUUID() };
  const purchase = body === undefined ? {} : { method: 'POST', headers, body: JSON.stringify(body) };
  let isSent = false;
  const send = async (): Promise<Response> => {
    try {
      // A purchase may wait up to 10 s for the order service to elect a new leader.
      const response = await fetch(address + path, { ...purchase, signal: AbortSignal.timeout(15_000) });
      if (response.status !== 504) return response;
      throw new Error('no response in time');
    } catch (error) {
      isSent ||= reasonOf(error) !== 'ECONNREFUSED';
      throw error;
    }
  };
  try {
    const response = await send().catch(send);
    const { data, error } = (await response.json()) as { data?: Data; error?: { message: string } };
    if (response.ok) return data;
    context.complain(`${error?.message ?? 'no reason given'} (${response.status})`);
  } catch (error) {
    const doubt = isSent && body !== undefined ? ' The order may have been placed all the same.' : '';
    const hint = context.running ? '' : ' Nothing runs: start it with `npm start` or `npx holdfast up`.';
    context.complain(`${address} cannot be reached (${reasonOf(error)}).${doubt}${hint}`);
  }
  return undefined;
}

function reasonOf(error: unknown): string {
  const { message, cause } = error as Error & { readonly cause?: { readonly code?: string } };
  return cause?.code ?? message;
}
