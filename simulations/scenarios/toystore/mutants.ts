import { loadMutant, type SourceMutant } from '../../load-mutant.ts';
import { realToystoreImplementation, type ToystoreImplementation } from './code.ts';

/** The scenario's checks, each identified by its failure message. */
export const toystoreCheckFailureTexts = {
  stock: 'Stock: ',
  orders: 'The orders are ',
  coherence: 'Stale read: ',
  'nobody waits': 'nobody waits for it',
  'told too early': 'before that is committed',
  'reused key': 'Reused key: ',
  'unreported loss': 'Not reported: ',
} as const;

/** A mistake planted in the source of a service of the toy store, and the check that has to find it. */
export interface ToystoreMutant extends SourceMutant {
  readonly service: 'catalog' | 'order';
  readonly foundBy: keyof typeof toystoreCheckFailureTexts;
}

export function loadMutatedToystore(mutant: ToystoreMutant): ToystoreImplementation {
  const { service } = mutant;
  const load = <Part>(entry: string): Part =>
    loadMutant({ within: 'systems', folder: `toystore/${service}`, entry }, mutant) as Part;

  // Each export is taken from the mutated copy by name, so that a renamed export fails the run instead of
  // silently falling back to the original code.
  if (service === 'catalog') {
    const { openCatalog } = load<Pick<ToystoreImplementation, 'openCatalog'>>('open.ts');
    return { ...realToystoreImplementation, openCatalog };
  }
  const { OrderBook } = load<Pick<ToystoreImplementation, 'OrderBook'>>('core/book.ts');
  const { OrderReplica } = load<Pick<ToystoreImplementation, 'OrderReplica'>>('order-replica.ts');
  return { ...realToystoreImplementation, OrderBook, OrderReplica };
}

const catalogMutants: readonly ToystoreMutant[] = [
  {
    name: 'refusal-not-remembered',
    bug: 'the catalog forgets whom it has refused, and gives stock to a request that has its outcome',
    service: 'catalog',
    foundBy: 'stock',
    file: 'core/ledger.ts',
    from: "this.verdicts.note(entry.id, { kind: 'refused', why: entry.why });",
    to: '',
  },
  {
    name: 'release-not-remembered',
    bug: 'a purchase that arrives behind its own release takes stock',
    service: 'catalog',
    foundBy: 'stock',
    file: 'core/ledger.ts',
    from: 'const pieces = known?.kind === ',
    to: 'if (known === undefined) return settled;\n    const pieces = known?.kind === ',
  },
  {
    name: 'settled-taken-again',
    bug: 'a request that was settled long ago takes stock again',
    service: 'catalog',
    foundBy: 'stock',
    file: 'core/ledger.ts',
    from: 'id < Math.max(below, this.verdicts.settledBelow)',
    to: 'id < 0 * below',
  },
  {
    name: 'verdict-not-durable',
    bug: 'the catalog reports a decision before it is durable',
    service: 'catalog',
    foundBy: 'stock',
    file: 'catalog.ts',
    from: 'if (journal?.append(encodeStockLedgerEntry(entry), durable) === false) return false;',
    to: 'if (journal?.append(encodeStockLedgerEntry(entry), () => {}) === false) return false;',
    besides: [{ file: 'catalog.ts', from: 'if (journal === undefined) durable();', to: 'durable();' }],
  },
  {
    name: 'told-before-caches',
    bug: 'a purchase is acknowledged while caches still show what was there before',
    service: 'catalog',
    foundBy: 'coherence',
    file: 'catalog.ts',
    from: 'publish([...changed], () => {\n      for (const { done } of ready) done();\n    });',
    to: 'publish([...changed], () => {});\n    for (const { done } of ready) done();',
  },
];

const orderMutants: readonly ToystoreMutant[] = [
  {
    name: 'second-outcome-numbered',
    bug: 'a request that is decided again, by a leader that began too early, gets another number',
    service: 'order',
    foundBy: 'orders',
    file: 'core/book.ts',
    from: "if (open === undefined) return { kind: 'closed' };",
    to:
      "if (open === undefined && command.kind !== 'accepted') return { kind: 'closed' };\n" +
      "    if (open === undefined) return { kind: 'accepted', number: this.#orders.add('toy 1', 1) };",
    besides: [
      {
        file: 'order-replica.ts',
        from: 'const leadsIn = isLeading ? term : undefined;',
        to: "const leadsIn = isLeading || this.#options.log.status().role === 'leader' ? term : undefined;",
      },
    ],
  },
  {
    name: 'release-forgotten',
    bug: 'an abandoned request counts as released although the catalog was not called',
    service: 'order',
    foundBy: 'stock',
    file: 'core/purchase-coordinator.ts',
    from: "purchase.stage = 'releasing';\n        this.#queue.add(purchase);",
    to: "this.#propose(purchase, 'closing', { kind: 'released', request: purchase.request });",
  },
  {
    name: 'accepted-without-requester',
    bug: 'an order is accepted although its customer has left',
    service: 'order',
    foundBy: 'nobody waits',
    file: 'core/purchase-coordinator.ts',
    from: "waiting.size > 0 && stage === 'taken'",
    to: "stage === 'taken'",
  },
  {
    name: 'abandoned-told-before-committed',
    bug: 'an order is reported as failed before the log says so',
    service: 'order',
    foundBy: 'told too early',
    file: 'core/purchase-coordinator.ts',
    from: "this.#propose(purchase, 'deciding', { kind: 'abandoned', request });\n    } else if (waiting",
    to:
      "this.#notifyAll(purchase, { kind: 'failed', why: 'late' });\n" +
      "      this.#propose(purchase, 'deciding', { kind: 'abandoned', request });\n    } else if (waiting",
  },
  {
    name: 'reused-key-confirmed',
    bug: 'another purchase under the key of an order gets the number of that order',
    service: 'order',
    foundBy: 'reused key',
    file: 'core/purchase-coordinator.ts',
    from: '} else if (isKeyReused) {',
    to: '} else if (false) {',
  },
  {
    name: 'lost-part-unreported',
    bug: 'the store goes on without a word when its catalog or its orders are lost',
    service: 'order',
    foundBy: 'unreported loss',
    file: 'order-replica.ts',
    from: 'audit(result.unitsTaken);',
    to: ';',
  },
];

export const toystoreMutants: readonly ToystoreMutant[] = [...catalogMutants, ...orderMutants];
