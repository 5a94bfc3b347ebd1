import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import { lookUp, type ShopResponse, showEviction, showHit } from './lookups.ts';
import {
  drawToystore,
  leaderAmong,
  type OrderBook,
  readCache,
  readOrderBooks,
  recallToystore,
  toys,
} from './picture.ts';

const waitMaxMs = 15_000;
const electionFile = 'src/storage/replicated-log/core/raft/election.ts';

/** Buys toys while the leader of the order replicas dies and returns. */
export class ToystoreExperiment implements Experiment {
  readonly #context: ExperimentContext;
  readonly #lastBooks = new Map<string, OrderBook>();
  /** The number of this page's last order. */
  #lastOrder: number | undefined;
  /** The killed leader, once an order was placed without it. */
  #absentServer: string | undefined;
  readonly controls: Experiment['controls'];

  readonly steps: readonly CheckedExperimentStep[] = [
    {
      label: 'Look Tux up twice',
      expectation:
        'Tux is a toy. The front end asks the catalog at most once, and then responds from its cache.',
      keyRow: 'finds the toy in its cache',
      run: () => showHit('Tux', this.#context),
    },
    {
      label: 'Buy Tux, and look again',
      expectation:
        'The leader logs the purchase, takes the stock, and logs the result. Each entry counts once a ' +
        'majority has it. The catalog invalidates the cached Tux, so the lookup misses the cache.',
      keyRow: '(order), which a majority',
      findBlocker: async () =>
        (await readCache(this.#context))?.held.includes('Tux')
          ? undefined
          : { text: 'Tux is not in the cache.', pressFirst: 1 },
      run: () => this.#buyAndLookUp(),
    },
    {
      label: 'Kill the leader, and buy',
      expectation:
        'The others elect a new leader in a new term. A candidate first asks whether it would win (a ' +
        'pre-vote), and then for the votes. The purchase waits for that, and succeeds.',
      keyRow: 'and leads term',
      findBlocker: () => this.#requireSpareServer(),
      run: () => this.#killLeaderAndBuy(),
    },
    {
      label: 'Bring it back',
      expectation:
        'The leader sends it the order that it missed. The server with the highest number then leads again.',
      keyRow: 'that it has stored the log',
      findBlocker: () => this.#requireAbsentServer(),
      run: () => this.#bringBack(),
    },
    {
      label: 'Overfill the cache',
      expectation:
        'Ten toys fill the cache. The least recently used one is then looked up again, which saves it. ' +
        'So an eleventh toy evicts the next one.',
      keyRow: 'evicts',
      run: () => showEviction(this.#context),
    },
  ];

  readonly code: ExperimentCode = {
    files: [
      { file: electionFile, summary: 'Who may get a vote, and when an election is won.' },
      {
        file: 'src/storage/cache/core/lru.ts',
        summary: "The front end's least-recently-used cache.",
        marked: 'place !== this.#newest',
      },
    ],
    change: {
      file: electionFile,
      from: 'membership.isMajority(({ id }) => this.#votes.has(id))',
      to: 'membership.voters.every(({ id }) => this.#votes.has(id))',
      restart: 'toystore-order',
      effect:
        'A leader now needs every vote. In step 3 nobody can win, and the purchase fails after ten seconds.',
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;

    const onEachReplica = (action: 'kill' | 'start', result: string): Experiment['controls'][string] =>
      context.instancesOf('toystore-order').map(({ name }) => ({
        label: name.replace('toystore-', ''),
        run: () => context.act(action, name).then(() => `${name} ${result}.`),
      }));
    this.controls = {
      'Look up': toys.map((toy) => ({ label: toy, run: async () => (await lookUp(toy, context)).text })),
      Buy: toys.map((toy) => ({ label: toy, run: () => this.#buy(toy) })),
      Kill: onEachReplica('kill', 'is down. A purchase needs a majority of the order servers'),
      Start: onEachReplica('start', 'runs'),
    };
  }

  observe(): Promise<ExperimentPicture> {
    return drawToystore(this.#context, this.#lastBooks, this.#lastOrder);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallToystore(this.#context, moment);
  }

  clientStates(): Record<string, unknown> {
    return { You: { lastOrder: this.#lastOrder } };
  }

  async #buy(toy: string): Promise<string> {
    const { status, body, tookMs } = await this.#context.send<ShopResponse<{ order_number: number }>>({
      method: 'POST',
      url: `${this.#context.addressOf('toystore')}/orders`,
      body: { name: toy, quantity: 1 },
    });
    if (body.data === undefined) throw new Error(`The purchase got ${status}: ${body.error?.message}`);

    this.#lastOrder = body.data.order_number;
    return `Order #${body.data.order_number} took ${tookMs} ms.`;
  }

  async #buyAndLookUp(): Promise<StepObservation> {
    const purchase = await this.#buy('Tux');
    const lookup = await lookUp('Tux', this.#context);
    const books = await this.#orderInEveryBook(3_000);
    return {
      text: `${purchase} ${lookup.text} ${books.text}`,
      isAsExpected: lookup.cache === 'miss' && books.isAsExpected,
    };
  }

  async #requireSpareServer(): Promise<StepBlocker | undefined> {
    const survivorCount = (await readOrderBooks(this.#context)).length - 1;
    if (survivorCount > this.#context.instancesOf('toystore-order').length / 2) return undefined;
    return { text: 'Too few servers would be left to elect a leader.' };
  }

  async #requireAbsentServer(): Promise<StepBlocker | undefined> {
    const isBack = (await readOrderBooks(this.#context)).some(({ name }) => name === this.#absentServer);
    if (this.#absentServer !== undefined && !isBack) return undefined;
    return { text: 'No killed leader has missed an order.', pressFirst: 3 };
  }

  async #killLeaderAndBuy(): Promise<StepObservation> {
    const former = await this.#leader();
    this.#absentServer = undefined;
    await this.#context.act('kill', former.name);

    const purchase = await this.#buy('Lego').catch(async (cause: Error) => {
      const leader = leaderAmong(await readOrderBooks(this.#context))?.name ?? 'no server';
      throw new Error(`${former.name} was killed, and ${leader} leads. ${cause.message}`, { cause });
    });
    this.#absentServer = former.name;

    const { name, term } = await this.#leader();
    return {
      text: `${former.name} led term ${former.term}. Now ${name} leads term ${term}. ${purchase}`,
      isAsExpected: name !== former.name && term > former.term,
    };
  }

  async #bringBack(): Promise<StepObservation> {
    const { act, instancesOf } = this.#context;
    await act('start', must(this.#absentServer, 'the absent server'));
    this.#absentServer = undefined;

    const books = await this.#orderInEveryBook(waitMaxMs);
    if (!books.isAsExpected) return books;
    const { name, term } = await this.#leader(instancesOf('toystore-order').at(-1)?.name);
    return { text: `${books.text} ${name} leads term ${term}.`, isAsExpected: true };
  }

  /** Waits for every replica to have this page's last order, and says which lack it otherwise. */
  async #orderInEveryBook(withinMs: number): Promise<StepObservation> {
    const number = must(this.#lastOrder, 'an order');
    const names = this.#context.instancesOf('toystore-order').map(({ name }) => name);
    let lacking = names;
    const isEverywhere = async (): Promise<boolean> => {
      const books = (await readOrderBooks(this.#context)).filter(
        ({ orders }) => (orders?.count ?? 0) > number,
      );
      lacking = names.filter((name) => !books.some((book) => book.name === name));
      return lacking.length === 0;
    };

    const isAsExpected = await this.#context
      .waitFor('the order', isEverywhere, withinMs)
      .catch(() => false);
    const text = isAsExpected
      ? `All ${names.length} order books have #${number}.`
      : `Order #${number} was not seen at ${lacking.join(' and ')}.`;
    return { text, isAsExpected };
  }

  #leader(wanted?: string): Promise<OrderBook> {
    const find = async (): Promise<OrderBook | false> => {
      const leader = leaderAmong(await readOrderBooks(this.#context));
      return leader !== undefined && leader.name === (wanted ?? leader.name) && leader;
    };
    return this.#context.waitFor(`${wanted ?? 'a server'} to lead`, find, waitMaxMs);
  }
}
