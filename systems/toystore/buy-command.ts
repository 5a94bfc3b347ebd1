import { randomUUID } from 'node:crypto';
import { parseArgs } from 'node:util';
import type { CommandContext, SystemCommand } from 'holdfast/topology';
import { askFrontEnd, describeFailure, type FrontEndOutcome, misused } from './front-end-client.ts';

interface Purchase {
  readonly name: string;
  readonly quantity: number;
  /** The idempotency key, which makes every attempt the same order. */
  readonly key: string;
  /** Whether the key is that of an earlier run, whose outcome was unknown. */
  readonly isRepeat: boolean;
}

const usage = '<name> [quantity] [--key <key>]';

/** These decide a purchase. Another status, such as 503, speaks only of its own attempt. */
const finalStatuses = [200, 400, 404, 409];

/** The command `holdfast toystore buy Tux 2`, which places an order. */
export const buyCommand: SystemCommand = {
  name: 'buy',
  summary:
    'order a toy, one of it unless specified otherwise; --key repeats a purchase whose outcome is unknown',
  usage,
  async run(context) {
    const purchase = parsePurchase(context.args);
    if (purchase === undefined) return misused(context, `buy ${usage}`);

    const { name, quantity, key } = purchase;
    const request = {
      method: 'POST',
      headers: { 'idempotency-key': key },
      body: JSON.stringify({ name, quantity }),
    };
    const attempt = () => askFrontEnd<{ order_number: number }>(context, '/orders', request);

    const first = await attempt();
    const last = first.status === undefined || first.status === 504 ? await attempt() : first;
    if (last.data !== undefined) {
      const number = last.data.order_number;
      context.print(
        `Order ${number}: ${quantity} ${name}. Look it up with: npx holdfast toystore order ${number}`,
      );
      return 0;
    }

    const isSettled = last.status !== undefined && finalStatuses.includes(last.status);
    const isInDoubt = purchase.isRepeat || [first, last].some(mayHaveExecuted);
    context.complain(
      isInDoubt && !isSettled ? describeDoubt(context, purchase, last) : describeFailure(context, last),
    );
    return 1;
  },
};

function parsePurchase(args: readonly string[]): Purchase | undefined {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { key: { type: 'string' } },
    strict: false,
  });
  const { key = randomUUID(), ...unknownOptions } = values;
  const [name, quantity = '1', ...rest] = positionals;

  if (name === undefined || rest.length > 0 || Object.keys(unknownOptions).length > 0) return undefined;
  if (!/^\d{1,9}$/.test(quantity) || typeof key !== 'string' || !/^[!-~]+$/.test(key)) return undefined;
  return { name, quantity: Number(quantity), key, isRepeat: values.key !== undefined };
}

function mayHaveExecuted({ status, reason }: FrontEndOutcome<unknown>): boolean {
  return status === undefined ? reason !== 'ECONNREFUSED' : status >= 500 && status !== 503;
}

/** Leaves out the front end's message, which may say that nothing was done. */
function describeDoubt(
  context: CommandContext,
  { name, quantity, key }: Purchase,
  last: FrontEndOutcome<unknown>,
): string {
  const failure =
    last.status === undefined
      ? describeFailure(context, last)
      : `The store did not confirm the purchase (${last.status}).`;
  return (
    `${failure} The order may have been placed all the same. Repeat it without buying twice: ` +
    `npx holdfast toystore buy ${shellWordOf(name)} ${quantity} --key ${shellWordOf(key)}`
  );
}

function shellWordOf(text: string): string {
  return /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
