import type { NotedLogState } from 'holdfast/replicated-log';
import type {
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  PictureBox,
  PictureLogSlot,
  RunningInstance,
} from 'holdfast/topology';

export const toys = ['Tux', 'Lego', 'Chess'];

const shownLogSlots = 4;

interface CacheStatus {
  readonly held: readonly string[];
  readonly hits: number;
  readonly misses: number;
}

/** What one order replica says of itself. */
export interface OrderBook {
  readonly name: string;
  readonly isLeader: boolean;
  readonly term: number;
  /** Undefined while a restarted replica cannot know which of its orders are committed. */
  readonly orders: { readonly count: number } | undefined;
}

export async function readCache(context: ExperimentContext): Promise<CacheStatus | undefined> {
  const frontEnd = { name: 'toystore', address: context.addressOf('toystore') };
  return (await context.read<{ data: CacheStatus }>(frontEnd, '/cache'))?.data;
}

/** Leaves out the replicas that do not respond. */
export async function readOrderBooks(context: ExperimentContext): Promise<OrderBook[]> {
  const replicas = context.instancesOf('toystore-order');
  const books = await Promise.all(
    replicas.map((replica, index) => readOrderBook(replica, index + 1, context)),
  );
  return books.filter((book) => book !== undefined);
}

async function readOrderBook(
  replica: RunningInstance,
  id: number,
  { read }: ExperimentContext,
): Promise<OrderBook | undefined> {
  const [election, last] = await Promise.all([
    read<{ leader_id: number | null; term: number }>(replica, '/leader'),
    read<{ order_number: number }>(replica, '/get_last_order_number'),
  ]);
  if (election === undefined) return undefined;

  const orders = last && { count: last.order_number + 1 };
  return { name: replica.name, isLeader: election.leader_id === id, term: election.term, orders };
}

async function readStock({ read, addressOf }: ExperimentContext): Promise<Record<string, number>> {
  const catalog = { name: 'toystore-catalog', address: addressOf('toystore-catalog') };
  const stock = toys.map(async (toy) => {
    const product = await read<{ data: { quantity: number } }>(catalog, `/products/${toy}`);
    return product === undefined ? [] : [[toy, product.data.quantity] as const];
  });
  return Object.fromEntries((await Promise.all(stock)).flat());
}

/** A deposed leader may not know of its successor yet, so the highest term decides. */
export const leaderAmong = (books: readonly OrderBook[]): OrderBook | undefined =>
  books.toSorted((a, b) => b.term - a.term).find(({ isLeader }) => isLeader);

/** What the picture shows. Whatever is undefined is unknown. */
interface StoreState {
  readonly lastOrder: number | undefined;
  readonly cache: CacheStatus | undefined;
  readonly stock: Readonly<Record<string, number>> | undefined;
  readonly replicas: readonly ReplicaState[];
}

interface ReplicaState {
  readonly name: string;
  /** Undefined for a replica that is down. */
  readonly role: NotedLogState['role'] | undefined;
  readonly term: number | undefined;
  /** Null while a restarted replica cannot know which of its orders are committed. */
  readonly orderCount: number | null | undefined;
  readonly log: NotedLogState | undefined;
}

/** `lastBooks` keeps what each replica said last, to show what a dead one will have to fetch. */
export async function drawToystore(
  context: ExperimentContext,
  lastBooks: Map<string, OrderBook>,
  lastOrder: number | undefined,
): Promise<ExperimentPicture> {
  const [cache, books, stock] = await Promise.all([
    readCache(context),
    readOrderBooks(context),
    readStock(context),
  ]);
  const leader = leaderAmong(books);
  for (const book of books) lastBooks.set(book.name, book);

  const replicas = context.instancesOf('toystore-order').map(({ name }): ReplicaState => {
    const book = lastBooks.get(name);
    return {
      name,
      role: name === leader?.name ? 'leader' : undefined,
      term: book?.term,
      orderCount: book && (book.orders?.count ?? null),
      log: context.present.stateOf(name, 'log'),
    };
  });
  return pictureOf({ lastOrder, cache, stock, replicas });
}

export function recallToystore(
  context: ExperimentContext,
  { stateOf, isUp }: ExperimentMoment,
): ExperimentPicture {
  const replicas = context.instancesOf('toystore-order').map(({ name }): ReplicaState => {
    const log = stateOf<NotedLogState>(name, 'log');
    const role = isUp(name) ? log?.role : undefined;
    return { name, role, term: log?.term, orderCount: stateOf(name, 'orders'), log };
  });
  return pictureOf({
    lastOrder: stateOf<Pick<StoreState, 'lastOrder'>>('You', 'client')?.lastOrder,
    cache: stateOf('toystore-1', 'cache'),
    stock: stateOf('toystore-catalog-1', 'stock'),
    replicas,
  });
}

function pictureOf({ lastOrder, cache, stock, replicas }: StoreState): ExperimentPicture {
  const customer = {
    name: 'You',
    facts: { 'last order': lastOrder === undefined ? 'none' : `#${lastOrder}` },
  };
  const frontEnd: PictureBox = {
    name: 'toystore-1',
    facts: {
      'cache hits': cache?.hits ?? 'unknown',
      'cache misses': cache?.misses ?? 'unknown',
      cached: cache?.held ?? 'unknown',
    },
  };
  const catalog: PictureBox = {
    name: 'toystore-catalog-1',
    facts: Object.fromEntries(toys.map((toy) => [toy, stock?.[toy] ?? 'unknown'])),
  };

  const lastIndex = Math.max(shownLogSlots, ...replicas.map(({ log }) => log?.entries.at(-1)?.index ?? 0));
  const replicaBoxes = replicas.map((replica) => boxOfReplica(replica, lastIndex));

  const leader = replicas
    .toSorted((a, b) => (b.term ?? 0) - (a.term ?? 0))
    .find(({ role }) => role === 'leader');
  const leaderPeers = [frontEnd, catalog, ...replicas].filter(({ name }) => name !== leader?.name);
  const leaderLinks = leader ? leaderPeers.map(({ name }) => ({ from: leader.name, to: name })) : [];
  return {
    rows: [[customer, frontEnd, catalog], replicaBoxes],
    links: [{ from: 'You', to: frontEnd.name }, { from: frontEnd.name, to: catalog.name }, ...leaderLinks],
    caption:
      'toystore-1 is the front end. The leader logs the intent to buy, takes the stock from the catalog, ' +
      'and logs the order. Each order server shows the end of its log, where t2 means term 2. An entry is ' +
      'dashed until the server knows that it is committed, and the bar marks the last committed one. ' +
      'Two kinds of entry belong to Raft itself. "config" lists the servers that vote. "empty" is a new ' +
      "leader's first entry, whose commit also commits all earlier ones. " +
      'A server that is down shows what it held last.',
  };
}

function boxOfReplica({ name, role, term, orderCount, log }: ReplicaState, lastIndex: number): PictureBox {
  const orders = orderCount === null ? 'unknown: it waits for a leader' : orderCount;
  return {
    name,
    badge: role === 'follower' ? undefined : role,
    facts: {
      term: term ?? 'unknown',
      orders: orders ?? 'unknown',
      ...(log === undefined && { log: 'unknown' }),
    },
    log: log && slotsOf(log, lastIndex),
  };
}

/** The slots end at the same index for all replicas, so one that lags has empty ones. */
function slotsOf({ entries, committed }: NotedLogState, lastIndex: number): PictureLogSlot[] {
  return Array.from({ length: shownLogSlots }, (_, offset) => {
    const index = lastIndex - shownLogSlots + 1 + offset;
    const entry = entries.find((each) => each.index === index);
    return {
      index,
      entry: entry && { term: entry.term, label: entry.label, isCommitted: index <= committed },
    };
  });
}
