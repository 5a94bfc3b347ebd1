import type { Experiment, ExperimentContext, ExperimentPicture, ExperimentStep } from 'holdfast/topology';
import { drawToystore, leaderAmong, type OrderBook, readCache, readOrderBooks } from './picture.ts';

interface ShopResponse<Data> {
  readonly data: Data;
  readonly error: { readonly message: string };
}

const toys = ['Tux', 'Lego', 'Chess'];

/** Buys toys while the leader of the order replicas dies and returns. */
export class ToystoreExperiment implements Experiment {
  readonly #context: ExperimentContext;
  readonly #lastBooks = new Map<string, OrderBook>();
  readonly controls: Experiment['controls'];

  readonly steps: readonly ExperimentStep[] = [
    {
      label: 'Look Tux up twice',
      expectation:
        'Tux is a toy. The front end asks the catalog at most once, and then responds from its cache.',
      run: async () => `${await this.#lookUp('Tux')} ${await this.#lookUp('Tux')}`,
    },
    {
      label: 'Buy Tux, and look again',
      expectation:
        'The order appears in every order book. The purchase invalidates the cached Tux, so the lookup ' +
        'misses the cache and shows the new stock.',
      run: async () => `${await this.#buy('Tux')} ${await this.#lookUp('Tux')}`,
    },
    {
      label: 'Kill the leader, and buy',
      expectation:
        'The others elect a new leader in a new term. The purchase waits for that, and succeeds.',
      run: () => this.#killLeaderAndBuy(),
    },
    {
      label: 'Bring it back',
      expectation:
        'It fetches the order that it missed. The server with the highest number then leads again.',
      run: () => this.#catchUp(),
    },
  ];

  constructor(context: ExperimentContext) {
    this.#context = context;

    const onEachReplica = (action: 'kill' | 'start', result: string): Experiment['controls'][string] =>
      context.instancesOf('toystore-order').map(({ name }) => ({
        label: name.replace('toystore-', ''),
        run: () => context.act(action, name).then(() => `${name} ${result}.`),
      }));
    this.controls = {
      'Look up': toys.map((toy) => ({ label: toy, run: () => this.#lookUp(toy) })),
      Buy: toys.map((toy) => ({ label: toy, run: () => this.#buy(toy) })),
      Kill: onEachReplica('kill', 'is down. A purchase needs a majority of the order servers'),
      Start: onEachReplica('start', 'runs'),
    };
  }

  observe(): Promise<ExperimentPicture> {
    return drawToystore(this.#context, this.#lastBooks);
  }

  async #lookUp(toy: string): Promise<string> {
    const url = `${this.#context.addressOf('toystore')}/products/${toy}`;
    const before = await readCache(this.#context);
    const { status, body } = await this.#context.send<ShopResponse<{ quantity: number }>>({ url });
    const after = await readCache(this.#context);
    if (body.data === undefined) throw new Error(`The lookup got ${status}: ${body.error?.message}`);

    const stock = `${body.data.quantity} in stock`;
    if (before === undefined || after === undefined) return `${stock}.`;
    return `${stock} (cache ${after.hits > before.hits ? 'hit' : 'miss'}).`;
  }

  async #buy(toy: string): Promise<string> {
    const { status, body, tookMs } = await this.#context.send<ShopResponse<{ order_number: number }>>({
      method: 'POST',
      url: `${this.#context.addressOf('toystore')}/orders`,
      body: { name: toy, quantity: 1 },
    });
    if (body.data === undefined) throw new Error(`The purchase got ${status}: ${body.error?.message}`);
    return `Order #${body.data.order_number} took ${tookMs} ms.`;
  }

  async #killLeaderAndBuy(): Promise<string> {
    const survivorCount = (await readOrderBooks(this.#context)).length - 1;
    if (survivorCount <= this.#context.instancesOf('toystore-order').length / 2) {
      throw new Error('Too few servers would be left to elect a leader. Press "Bring it back" first.');
    }

    const former = await this.#leader();
    await this.#context.act('kill', former.name);
    const purchase = await this.#buy('Lego');

    const { name, term } = await this.#leader();
    return `${former.name} led term ${former.term}. Now ${name} leads term ${term}. ${purchase}`;
  }

  async #catchUp(): Promise<string> {
    const { act, instancesOf, waitFor } = this.#context;
    await act('start', 'toystore-order');

    return waitFor('the order books to agree', async () => {
      const books = await readOrderBooks(this.#context);
      const endings = new Set(books.map(({ lastOrders }) => lastOrders.join()));
      const agree = books.length === instancesOf('toystore-order').length && endings.size === 1;
      return (
        agree && `All ${books.length} order books end with ${books[0]?.lastOrders.at(-1) ?? 'no order'}.`
      );
    });
  }

  #leader(): Promise<OrderBook> {
    return this.#context.waitFor('a leader', async () => leaderAmong(await readOrderBooks(this.#context)));
  }
}
