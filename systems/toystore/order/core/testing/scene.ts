import { idempotencyDigestOf } from '../../digest.ts';
import { OrderBook } from '../book.ts';
import { decodePurchaseRequestState, encodeOrderBookCommand } from '../commands.ts';
import type {
  CatalogReservationResult,
  OrderResult,
  PurchaseCoordinatorEffect,
  PurchaseCoordinatorInput,
} from '../events.ts';
import { PurchaseCoordinator } from '../purchase-coordinator.ts';

/** A leader's purchase coordinator, for which the test simulates the log, the catalog and the clock. */
export class PurchaseCoordinatorUnderTest {
  readonly book = new OrderBook();
  coordinator = new PurchaseCoordinator(this.book);
  #nowMs = 0;
  #index = 0;
  #proposed: Extract<PurchaseCoordinatorEffect, { type: 'propose' }>[] = [];
  #asked: Extract<PurchaseCoordinatorEffect, { type: 'call-catalog' }>[] = [];
  #news: string[] = [];

  constructor() {
    this.step({ type: 'leading' });
  }

  step(event: PurchaseCoordinatorInput): void {
    for (const effect of this.coordinator.step({ ...event, nowMs: this.#nowMs })) {
      this.#news.push(wordsFor(effect));
      if (effect.type === 'propose') this.#proposed.push(effect);
      if (effect.type === 'call-catalog') this.#asked.push(effect);
    }
  }

  order(ticket: number, key: string, forMs = 60_000): void {
    const wish = { key: idempotencyDigestOf(key), name: 'Tux', quantity: 1, offset: 0 };
    this.step({ type: 'ordered', ticket, ...wish, untilMs: this.#nowMs + forMs });
  }

  tick(afterMs: number): void {
    this.#nowMs += afterMs;
    this.step({ type: 'tick' });
  }

  /** Commits and applies all pending proposals. */
  commit(): void {
    for (const { id, command } of this.#proposed.splice(0)) {
      const standing = decodePurchaseRequestState(
        this.book.apply(encodeOrderBookCommand(command), ++this.#index),
      );
      this.step({ type: 'proposed', id, outcome: { kind: 'applied', standing } });
    }
  }

  refuse(why: 'busy' | 'full'): void {
    for (const { id } of this.#proposed.splice(0)) {
      this.step({ type: 'proposed', id, outcome: { kind: 'refused', why } });
    }
  }

  /** Responds to all pending catalog requests with `kind`, and returns how many there were. */
  answer(kind: CatalogReservationResult['kind']): number {
    const asked = this.#asked.splice(0);
    const answer: CatalogReservationResult =
      kind === 'refused' ? { kind, why: 'not-enough-stock' } : { kind };
    for (const { id } of asked) this.step({ type: 'catalog-responded', id, result: answer });
    return asked.length;
  }

  /** Returns the coordinator's effects since the last call, as text. */
  news(): string {
    return this.#news.splice(0).join(', ');
  }
}

function wordsFor(effect: PurchaseCoordinatorEffect): string {
  switch (effect.type) {
    case 'propose':
      return `propose ${effect.command.kind}`;
    case 'call-catalog': {
      const { request: call } = effect;
      const below = call.kind === 'take' ? ` below ${call.settledBelow}` : '';
      return `${call.kind} ${call.request}${below}`;
    }
    case 'respond':
      return `tell ${effect.ticket} ${answerIn(effect.result)}`;
  }
}

function answerIn(answer: OrderResult): string {
  if (answer.kind === 'elsewhere') return answer.mayHaveExecuted ? 'elsewhere, perhaps made' : 'elsewhere';
  const more = 'number' in answer ? ` ${answer.number}` : ` ${answer.why}`;
  return answer.kind + more;
}
