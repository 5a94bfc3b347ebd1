import { describe, expect, it } from 'vitest';
import { createSimulation, type Simulation } from '../../../verification/simulator/index.ts';
import { openJournal } from '../../journal/index.ts';
import { limits } from '../limits.ts';
import { openingRecord } from '../testing/records.ts';
import { encodeCausalRecord } from '../wire.ts';
import { type OpenedStore, openCausalStore } from './open.ts';
import type { StoreEvent } from './results.ts';

const folder = '/data';

/** Writes a journal that records `starts` starts. */
function diskWith(simulation: Simulation, starts: number): void {
  const { disk, clock } = simulation.host('a');
  const fatal = (failure: { readonly message: string }): never => {
    throw new Error(failure.message);
  };
  const options = { disk, clock, folder: `${folder}/journal`, onDamage: 'stop' as const, fatal };
  let durable = 0;
  let isClosed = false;
  openJournal(options, { snapshot: () => {}, record: () => {} }, (outcome) => {
    if (!outcome.ok) throw new Error(outcome.failure.message);
    const { journal } = outcome;
    const append = (from: number): void => {
      const to = Math.min(starts, from + 1_000);
      for (let start = from; start < to; start++) {
        const origin = start.toString(16).padStart(16, '0');
        const record = { ...openingRecord('a1', { start: start + 1, stamp: start + 1 }), origin };
        journal.append(encodeCausalRecord(record), () => {
          if (++durable === starts) journal.close(() => (isClosed = true));
          else if (durable === to) append(to);
        });
      }
    };
    append(0);
  });
  simulation.runUntil(() => isClosed, 600_000);
}

function opened(starts: number) {
  const simulation = createSimulation({ seed: 1 });
  diskWith(simulation, starts);
  const events: StoreEvent[] = [];
  let outcome: OpenedStore | undefined;
  const options = {
    host: simulation.host('a'),
    address: 'a:1',
    folder,
    fatal: () => {},
    observe: (event: { readonly type: string }) => events.push(event as StoreEvent),
  };
  openCausalStore(options, (opened) => {
    outcome = opened;
  });
  simulation.runUntil(() => outcome !== undefined, 600_000);
  return { outcome, events: events.filter(({ type }) => type === 'many-starts') };
}

describe('a store near its limit of starts', () => {
  it('opens with a warning when the store is near its limit of starts', () => {
    expect(opened(limits.startsWarn - 2)).toMatchObject({ outcome: { ok: true }, events: [] });
    const { outcome, events } = opened(limits.startsWarn);
    expect(outcome).toMatchObject({ ok: true });
    expect(events).toMatchObject([{ starts: limits.startsWarn, startsMax: limits.startsMax }]);
  });

  it('refuses to open at the limit of starts and explains how to recover', () => {
    const { outcome } = opened(limits.startsMax);
    expect(outcome).toMatchObject({ ok: false, message: expect.stringMatching(/copy its keys/) });
  });
});
