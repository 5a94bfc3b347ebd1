import type { Clients, DrillContext } from 'holdfast/topology';
import type { ChatDeliveryViolations } from './flaws.ts';
import { LoadTestUserFactory, urlsBehindGateway } from './guests.ts';
import { startBarberRatingLoadTest } from './ratings.ts';
import { ChatClients, type SentMessage } from './talk.ts';

const chats = 3;
const restMs = 60;
const receiptMs = 1_500;
/** A client that has to wait longer than this records an error. */
const waitMaxMs = 10_000;
/** The drill waits until all instances are ready, so a chat that needs longer has failed to recover. */
const finishMaxMs = 20_000;
const flawsShownMax = 5;

/** Starts customers and employees who chat with each other, and reconnect when they are disconnected. */
export async function startClients(context: DrillContext): Promise<Clients> {
  const guests = new LoadTestUserFactory(urlsBehindGateway(context.addressOf('gateway')));
  const run = Date.now().toString(36);
  const onSent = ({ by, id, startMs, isAcknowledged }: SentMessage): void => {
    const tookMs = performance.now() - startMs;
    const hasFailed = !isAcknowledged || tookMs > waitMaxMs;
    const error = hasFailed ? `${id} was not there for ${Math.round(tookMs)} ms` : undefined;
    context.record({ client: by, startMs, error });
  };
  const talks = await Promise.all(
    Array.from({ length: chats }, async (_, index) => {
      const customer = await guests.join(`drill-${run}-c${index}`, 'customer');
      const employee = await guests.join(`drill-${run}-e${index}`, 'employee');
      const url = await guests.startChat(customer, employee);
      const members = [customer, employee];
      return new ChatClients({ url, guests: members, connectionsEach: 1, restMs, receiptMs, onSent });
    }),
  );
  // Database replicas and cache nodes, into which the drill can inject faults, exist only with `--engines`
  // (PostgreSQL and Redis).
  const hasEngines = context.instancesOf('postgres').length > 0;
  const pairs = talks.map((talk) => talk.guests);
  const stopRatings = hasEngines ? startBarberRatingLoadTest(guests, pairs, context.record) : undefined;
  let staleReads: readonly string[] | undefined;
  let flaws: readonly ChatDeliveryViolations[] = [];
  return {
    async stop() {
      staleReads = await stopRatings?.();
      flaws = await Promise.all(talks.map((talk) => talk.finish(finishMaxMs)));
    },
    async check() {
      return [
        {
          name: 'exactly-once',
          counterExample: fewOf(flaws.flatMap(({ lostOrDoubled }) => lostOrDoubled)),
        },
        { name: 'convergence', counterExample: flaws.flatMap(({ unequal }) => unequal) },
        ...(staleReads === undefined ? [] : [{ name: 'fresh-reads', counterExample: fewOf(staleReads) }]),
      ];
    },
    async cleanUp() {
      for (const talk of talks) for (const guest of talk.guests) await guests.leave(guest);
    },
  };
}

/** Keeps the first violations and counts the rest. */
function fewOf(flaws: readonly string[]): readonly string[] {
  const more = flaws.length - flawsShownMax;
  return more <= 0 ? flaws : [...flaws.slice(0, flawsShownMax), `and ${more} more`];
}
