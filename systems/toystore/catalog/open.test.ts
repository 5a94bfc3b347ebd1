import type { JournalEvent } from 'holdfast/journal';
import { createSimulation, type Simulation } from 'holdfast/simulator';
import { HoldfastError } from 'holdfast/std';
import { describe, expect, it } from 'vitest';
import { journalLimits } from '../../../src/storage/journal/index.ts';
import type { Catalog, StockReservationResult } from './catalog.ts';
import { quantityLeft } from './core/stock.ts';
import { type CatalogOptions, type OpenedCatalog, openCatalog } from './open.ts';

const untilMs = 600_000;

function open(simulation: Simulation, options: Partial<CatalogOptions> = {}): OpenedCatalog {
  let opened: OpenedCatalog | undefined;
  const defaults: CatalogOptions = {
    host: simulation.host('a'),
    folder: '/data',
    products: () => [{ name: 'Tux', price: 15.99, quantity: 1_000_000 }],
    restockMs: Number.POSITIVE_INFINITY,
    publish: (_names, done) => simulation.host('a').clock.setTimer(0, done),
    fatal: (message) => {
      throw new Error(message);
    },
  };
  openCatalog({ ...defaults, ...options }, (outcome) => {
    opened = outcome;
  });
  simulation.runUntil(() => opened !== undefined, untilMs);
  return opened as OpenedCatalog;
}

function running(simulation: Simulation, options: Partial<CatalogOptions> = {}): Catalog {
  const opened = open(simulation, options);
  if (!opened.ok) throw new Error(opened.message);
  return opened.catalog;
}

function take(simulation: Simulation, catalog: Catalog, ids: readonly string[]): StockReservationResult[] {
  const answers: StockReservationResult[] = [];
  for (const id of ids) {
    catalog.take({ id, name: 'Tux', quantity: 1, settledBelow: 0 }, (answer) => answers.push(answer));
  }
  simulation.runUntil(() => answers.length === ids.length, untilMs);
  return answers;
}

function left(simulation: Simulation, catalog: Catalog): number[] {
  let found: number[] | undefined;
  catalog.read(
    (stock) => stock.holdings.map(quantityLeft),
    (each) => {
      found = each;
    },
  );
  simulation.runUntil(() => found !== undefined, untilMs);
  return found ?? [];
}

const idsFrom = (from: number, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${from + index}`.padStart(100, 'x'));

it('compacts its journal and restores all state after a power loss', () => {
  const simulation = createSimulation({ seed: 1 });
  const events: string[] = [];
  const observe = ({ type }: JournalEvent): number => events.push(type);
  const catalog = running(simulation, { observe });
  for (let from = 0; from < 45_000; from += 500) take(simulation, catalog, idsFrom(from, 500));
  simulation.runUntil(() => events.includes('snapshot'), untilMs);
  const [last] = take(simulation, catalog, ['last']);
  simulation.host('a').crash('power');
  simulation.host('a').restart();
  const again = running(simulation);
  expect(left(simulation, again)).toEqual([1_000_000 - 45_001]);
  const repeated = take(simulation, again, ['last', ...idsFrom(0, 500), ...idsFrom(44_500, 500)]);
  expect(repeated).toEqual(Array(1_001).fill(last));
  expect(left(simulation, again)).toEqual([1_000_000 - 45_001]);
});

it('compacts its journal after many starts, although it is small', () => {
  const simulation = createSimulation({ seed: 1 });
  const events: string[] = [];
  const observe = ({ type }: JournalEvent): number => events.push(type);
  const starts = journalLimits.fragmentedSegmentsMin + 1;
  for (let start = 0; start < starts; start++) {
    take(simulation, running(simulation, { observe }), [`${start}`]);
    simulation.runFor(5_000);
    simulation.host('a').crash('process');
    simulation.host('a').restart();
  }

  expect(events).toContain('snapshot');
  expect(left(simulation, running(simulation))).toEqual([1_000_000 - starts]);
});

describe("the catalog's first start", () => {
  it('serves from memory and persists nothing without a folder', () => {
    const simulation = createSimulation({ seed: 1 });
    const catalog = running(simulation, { folder: undefined });
    expect(take(simulation, catalog, ['a', 'a'])).toMatchObject([{ kind: 'taken' }, { kind: 'taken' }]);
    expect(left(simulation, catalog)).toEqual([999_999]);
    expect(left(simulation, running(simulation, { folder: undefined }))).toEqual([1_000_000]);
  });

  const noList = (): never => {
    throw new HoldfastError('invalid_argument', 'No such list.');
  };

  it('reports an invalid product list, and reads the list only until a start succeeds', () => {
    const simulation = createSimulation({ seed: 1 });
    expect(open(simulation, { products: noList })).toEqual({ ok: false, message: 'No such list.' });
    running(simulation).close(() => {});
    simulation.runFor(1_000);
    expect(left(simulation, running(simulation, { products: noList }))).toEqual([1_000_000]);
  });

  it('fails when the disk has no space for the product list', () => {
    const simulation = createSimulation({ seed: 1 });
    open(simulation, { products: noList });
    simulation.host('a').setDiskFull(true);
    expect(open(simulation)).toEqual({
      ok: false,
      message: 'The disk has no space for the journal. Make some, and start again.',
    });
  });
});
