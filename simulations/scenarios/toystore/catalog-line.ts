import type { Host } from 'holdfast/host';
import type { Simulation } from 'holdfast/simulator';
import type { CatalogReservationResult } from '../../../systems/toystore/order/core/events.ts';
import type { CatalogClient } from '../../../systems/toystore/order/order-replica.ts';
import {
  type CatalogRequest,
  type CatalogRequestDatagram,
  type CatalogResponse,
  type CatalogResponseDatagram,
  catalogHostName,
} from './catalog.ts';
import { recordedPriceOf } from './plan.ts';

/** A request without a response is resent at this interval, until its caller stops waiting. */
const repeatMs = 400;
const patienceMs = 5_000;

/** One process's client of the catalog. */
export class SimulatedCatalogClient implements CatalogClient {
  readonly #simulation: Simulation;
  readonly #host: Host;
  readonly #name: string;
  readonly #asked = new Map<number, (answer: CatalogResponse | undefined) => void>();

  constructor(simulation: Simulation, host: Host, name: string) {
    this.#simulation = simulation;
    this.#host = host;
    this.#name = name;
    simulation.onMessage(name, (message) => {
      const { call, answer } = message as CatalogResponseDatagram;
      this.#asked.get(call)?.(answer);
    });
  }

  /** `done` is called once, with undefined if no response arrives in time. */
  ask(question: CatalogRequest, done: (answer: CatalogResponse | undefined) => void): void {
    const { clock, random } = this.#host;
    // The call id is random, because responses to an earlier incarnation of this process may still be in
    // flight.
    const call = random.u32();
    const send = (): void =>
      this.#simulation.send(this.#name, catalogHostName, {
        call,
        question,
      } satisfies CatalogRequestDatagram);
    const repeat = (): void => {
      send();
      again = clock.setTimer(repeatMs, repeat);
    };
    let again = clock.setTimer(repeatMs, repeat);
    const end = (answer: CatalogResponse | undefined): void => {
      again.cancel();
      patience.cancel();
      this.#asked.delete(call);
      done(answer);
    };
    const patience = clock.setTimer(patienceMs, () => end(undefined));
    this.#asked.set(call, end);
    send();
  }

  readonly take: CatalogClient['take'] = ({ request, name, quantity, settledBelow }, done) => {
    const order = { id: request, name, quantity, settledBelow };
    const price = recordedPriceOf(quantity);
    this.ask({ kind: 'take', order }, (answer) => done(verdictIn(answer, price)));
  };

  readonly release: CatalogClient['release'] = (request, done) => {
    this.ask({ kind: 'release', request }, (answer) => {
      const isDone = answer !== undefined && answer.kind !== 'unwritten';
      done({ kind: isDone ? 'released' : 'unanswered' });
    });
  };
}

function verdictIn(
  answer: CatalogResponse | undefined,
  price: number | undefined,
): CatalogReservationResult {
  switch (answer?.kind) {
    case 'taken':
      return { kind: 'taken', price, unitsTaken: answer.unitsTaken };
    case 'refused':
      return answer;
    case 'released':
    case 'settled':
      return { kind: answer.kind };
    default:
      return { kind: 'unanswered' };
  }
}
