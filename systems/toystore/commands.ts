import type { CommandContext, SystemCommand, SystemLoad } from 'holdfast/topology';
import type { Order } from './front-end/contract.ts';
import { askFrontEnd, describeFailure, misused } from './front-end-client.ts';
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
    const data = await lookUp<Product | Product[]>(context, path);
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

/** The command `holdfast toystore order 0`, which shows an order by its number. */
export const showOrderCommand: SystemCommand = {
  name: 'order',
  summary: 'look an order up by its number',
  usage: '<number>',
  async run(context) {
    const [number = '', ...rest] = context.args;
    if (!/^\d{1,15}$/.test(number) || rest.length > 0) return misused(context, 'order <number>');
    const data = await lookUp<Order>(context, `/orders/${number}`);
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

/** Returns the front end's data. On an error it prints the reason and returns undefined. */
async function lookUp<Data>(context: CommandContext, path: string): Promise<Data | undefined> {
  const first = await askFrontEnd<Data>(context, path);
  const last =
    first.status === undefined || first.status === 504 ? await askFrontEnd<Data>(context, path) : first;
  if (last.data === undefined) context.complain(describeFailure(context, last));
  return last.data;
}
