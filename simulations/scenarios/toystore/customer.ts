import type { Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import type { SimulatedFrontEnd } from './front-end.ts';
import type { Purchase, ToystoreRequestHistory } from './history.ts';
import type { OrderOutcome } from './order-line.ts';
import type { ToystoreScenarioParameters } from './plan.ts';

/** A customer's timeout, which is longer than the front-end service's timeout. */
const patienceMs = 12_000;

export interface SimulatedCustomerOptions {
  readonly simulation: Simulation;
  readonly plan: ToystoreScenarioParameters;
  readonly frontEnds: readonly SimulatedFrontEnd[];
  readonly history: ToystoreRequestHistory;
}

/** A sequential client that looks up toys, buys them and reads its orders, at any front end. */
export class SimulatedCustomer {
  readonly #name: string;
  readonly #options: SimulatedCustomerOptions;
  readonly #bought: Purchase[] = [];
  #purchases = 0;
  #isOver = false;
  #isWaiting = false;

  constructor(name: string, options: SimulatedCustomerOptions) {
    this.#name = name;
    this.#options = options;
    this.#later();
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Stops sending requests. */
  stop(): void {
    this.#isOver = true;
  }

  #later(): void {
    const { simulation, plan } = this.#options;
    simulation.after(simulation.prng.fraction() * 2 * plan.thinkMs, () => {
      if (this.#isOver) return;
      this.#isWaiting = true;
      this.#act();
    });
  }

  #act(): void {
    const { prng } = this.#options.simulation;
    const { plan } = this.#options;
    const earlier = this.#bought[prng.below(this.#bought.length + 1)];
    if (prng.chance(plan.buyChance)) this.#buy(this.#newPurchase());
    else if (earlier === undefined) this.#look();
    else if (!prng.chance(0.2)) this.#find(earlier);
    else if (earlier.quantity % 3 === 0) this.#reuseKeyOf(earlier);
    else this.#buy(earlier);
  }

  /** Sends another quantity under the key of a confirmed order. */
  #reuseKeyOf(earlier: Purchase): void {
    const wish = { ...earlier, quantity: earlier.quantity + 1, timeoutMs: this.#patienceMs() };
    this.#ask<OrderOutcome>(
      (frontEnd, done) => frontEnd.order({ kind: 'order', wish }, done),
      (outcome) => {
        this.#options.history.reusedKey(earlier.key, outcome);
        this.#end();
      },
    );
  }

  #newPurchase(): Purchase {
    const { simulation, plan } = this.#options;
    const { prng } = simulation;
    const { name } = must(plan.toys[prng.below(plan.toys.length)], 'a toy');
    const quantity = 1 + prng.below([3, 30, 90][prng.below(3)] ?? 3);
    return { key: `${this.#name}.${++this.#purchases}`, name, quantity };
  }

  /** A customer that gets no response may retry with the same key, at any front end. */
  #buy(purchase: Purchase): void {
    const { simulation, history } = this.#options;
    const recordOutcome = history.orders(this.#name, purchase);
    const wish = { ...purchase, timeoutMs: this.#patienceMs() };
    this.#ask<OrderOutcome>(
      (frontEnd, done) => frontEnd.order({ kind: 'order', wish }, done),
      (outcome) => {
        recordOutcome(outcome);
        simulation.note(this.#name, `buys ${purchase.key}`, JSON.stringify(outcome));
        if (outcome?.kind === 'accepted') this.#bought.push(purchase);
        const isKnown = outcome !== undefined && outcome.kind !== 'unserved';
        if (!isKnown && simulation.prng.chance(0.7)) this.#buy(purchase);
        else this.#end();
      },
    );
  }

  #patienceMs(): number | undefined {
    const { simulation, plan } = this.#options;
    const { hurryChance, patienceMsMin } = plan;
    return simulation.prng.chance(hurryChance)
      ? patienceMsMin * (1 + 4 * simulation.prng.fraction())
      : undefined;
  }

  #find({ key }: Purchase): void {
    const { history } = this.#options;
    const number = must(history.numberOf(key), 'the number of what was bought');
    const found = history.finds(this.#name, number);
    this.#ask<OrderOutcome>(
      (frontEnd, done) => frontEnd.order({ kind: 'find', number }, done),
      (outcome) => {
        found(outcome);
        this.#end();
      },
    );
  }

  #look(): void {
    const { simulation, plan, history } = this.#options;
    const { name } = must(plan.toys[simulation.prng.below(plan.toys.length)], 'a toy');
    const seen = history.stock.looks(this.#name, name);
    this.#ask<Parameters<typeof seen>[0]>(
      (frontEnd, done) => frontEnd.look(name, done),
      (holding) => {
        if (holding !== undefined) seen(holding);
        this.#end();
      },
    );
  }

  #end(): void {
    this.#isWaiting = false;
    this.#later();
  }

  /** Sends a request with a simulated round trip, which may time out. */
  #ask<Answer>(
    send: (frontEnd: SimulatedFrontEnd, done: (answer: Answer | undefined) => void) => void,
    done: (answer: Answer | undefined) => void,
  ): void {
    const { simulation, frontEnds } = this.#options;
    const frontEnd = must(frontEnds[simulation.prng.below(frontEnds.length)], 'a front end');
    let isOver = false;
    const end = (answer: Answer | undefined): void => {
      if (isOver) return;
      isOver = true;
      patience.cancel();
      simulation.after(1 + simulation.prng.fraction() * 2, () => done(answer));
    };
    const patience = simulation.after(patienceMs, () => end(undefined));
    simulation.after(simulation.prng.fraction() * 2, () => send(frontEnd, end));
  }
}
