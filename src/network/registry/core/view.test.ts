import { describe, expect, it } from 'vitest';
import type { DiscoveryView, Instance } from '../../calls/index.ts';
import type { Change, WatchFrame } from '../watch-frame.ts';
import { ViewCore } from './view.ts';
import type { ViewEffect, ViewEvent } from './view-events.ts';

const instance = (id: string, incarnation = 'i1', extra: Partial<Instance> = {}): Instance => ({
  id,
  incarnation,
  host: '127.0.0.1',
  port: 8080,
  state: 'ready',
  weight: 1,
  ...extra,
});

function shown(view: DiscoveryView): string {
  if (view.status === 'asking') return 'asking';
  if (view.status === 'unreachable') return `unreachable: ${view.why}`;
  const names = view.instances.map(({ id, incarnation }) =>
    incarnation === 'i1' ? id : `${id}!${incarnation}`,
  );
  return `[${names.join(' ')}]`;
}

function line(effect: ViewEffect): string {
  switch (effect.type) {
    case 'connect': {
      const from = effect.from === undefined ? '' : ` from ${effect.from.epoch}-${effect.from.revision}`;
      return `connect ${effect.registry}${from}`;
    }
    case 'disconnect':
      return 'disconnect';
    case 'wake':
      return `wake ${effect.atMs ?? 'never'}`;
    case 'publish':
      return shown(effect.view);
    case 'report':
      return `report ${effect.report.type} ${effect.report.registry}`;
  }
}

class Session {
  readonly core: ViewCore;
  nowMs = 0;
  wakeMs: number | undefined;
  attempt = 0;

  constructor(...registries: string[]) {
    this.core = new ViewCore({
      service: 'a',
      registries: registries.length === 0 ? ['r1'] : registries,
    });
  }

  start = () => this.#step({ type: 'start', nowMs: this.nowMs });
  opened = () => this.#step({ type: 'opened', attempt: this.attempt, nowMs: this.nowMs });
  failed = (why = 'refused') =>
    this.#step({ type: 'failed', attempt: this.attempt, nowMs: this.nowMs, random: 1, why });

  snapshot(at: string, instances: readonly Instance[], warming = false): string[] {
    const registered = instances.map((one) => ({ service: 'a', instance: one }));
    return this.#frame({ type: 'snapshot', position: position(at), warming, instances: registered });
  }

  put = (at: string, one: Instance) => this.#change(at, { kind: 'put', service: 'a', instance: one });
  remove = (at: string, id: string, why: 'withdrawn' | 'expired', incarnation = 'i1') =>
    this.#change(at, { kind: 'remove', service: 'a', id, incarnation, why });
  settled = (at: string) => this.#frame({ type: 'settled', position: position(at) });
  alive = (at: string) => this.#frame({ type: 'alive', position: position(at) });

  /** Delivers `count` keep-alive frames, two seconds apart. */
  beats(count: number, at: string): string[] {
    const lines: string[] = [];
    for (let beat = 0; beat < count; beat++) {
      lines.push(...this.pass(2000));
      lines.push(...this.alive(at));
    }
    return lines;
  }

  /** Lets time pass and wakes the core whenever it asked for it. Each line is preceded by its time. */
  pass(ms: number): string[] {
    const lines: string[] = [];
    const untilMs = this.nowMs + ms;
    while (this.wakeMs !== undefined && this.wakeMs <= untilMs) {
      this.nowMs = this.wakeMs;
      this.wakeMs = undefined;
      const woken = this.#step({ type: 'woken', nowMs: this.nowMs, random: 1 });
      lines.push(...woken.map((text) => `${this.nowMs} ${text}`));
    }
    this.nowMs = untilMs;
    return lines;
  }

  /** Simulates a process pause, after which the overdue timer fires before any input is read. */
  heldUp(ms: number): string[] {
    this.nowMs += ms;
    return this.#step({ type: 'woken', nowMs: this.nowMs, random: 1 });
  }

  #change(at: string, change: DistributiveOmit<Change, 'revision'>): string[] {
    const { revision } = position(at);
    return this.#frame({ type: 'change', position: position(at), change: { ...change, revision } });
  }

  #frame(frame: WatchFrame): string[] {
    return this.#step({ type: 'frame', attempt: this.attempt, nowMs: this.nowMs, frame });
  }

  #step(event: ViewEvent): string[] {
    const effects = this.core.step(event);
    for (const effect of effects) {
      if (effect.type === 'wake') this.wakeMs = effect.atMs;
      if (effect.type === 'connect') this.attempt = effect.attempt;
    }
    return effects.filter((effect) => effect.type !== 'wake').map(line);
  }
}

type DistributiveOmit<T, K extends keyof T> = T extends unknown ? Omit<T, K> : never;

function position(at: string): { epoch: string; revision: number } {
  const [epoch = '', revision = ''] = at.split('-');
  return { epoch, revision: Number(revision) };
}

/** Returns a session that has received a snapshot with a-1 and a-2 at position e-5. */
function knowing(...registries: string[]): Session {
  const session = new Session(...registries);
  session.start();
  session.opened();
  session.snapshot('e-5', [instance('a-1'), instance('a-2')]);
  return session;
}

describe('a view', () => {
  it('connects, publishes the snapshot, and applies later changes', () => {
    const view = new Session();
    expect(shown(view.core.view)).toBe('asking');
    expect(view.start()).toEqual(['connect r1']);
    expect(view.opened()).toEqual([]);
    expect(view.snapshot('e-5', [instance('a-1')])).toEqual(['report watch-opened r1', '[a-1]']);
    expect(view.put('e-6', instance('a-2'))).toEqual(['[a-1 a-2]']);
    expect(view.put('e-8', instance('a-2', 'i2'))).toEqual(['[a-1 a-2!i2]']);
    view.beats(5, 'e-8');
    expect(view.remove('e-9', 'a-1', 'expired')).toEqual(['[a-2!i2]']);
    expect(view.remove('e-10', 'a-2', 'withdrawn', 'i2')).toEqual(['[]']);
  });

  it('publishes nothing for a no-op change or an old revision', () => {
    const view = knowing();
    expect(view.put('e-6', instance('a-1'))).toEqual([]);
    expect(view.remove('e-5', 'a-1', 'expired')).toEqual([]);
    expect(view.remove('e-7', 'a-1', 'withdrawn', 'i0')).toEqual([]);
    expect(view.alive('e-9')).toEqual([]);
    expect(view.remove('e-8', 'a-1', 'withdrawn')).toEqual([]);
  });

  it('publishes an empty first snapshot at once, even from a warming registry', () => {
    const view = new Session();
    view.start();
    expect(view.snapshot('e-0', [], true)).toEqual(['report watch-opened r1', '[]']);
  });

  it('becomes unreachable once every registry has refused the connection', () => {
    const view = new Session('r1', 'r2');
    view.start();
    expect(view.failed()).toEqual(['report watch-lost r1', 'connect r2']);
    expect(view.failed()).toEqual(['unreachable: No registry can be reached at r1, r2: refused.']);
    expect(view.pass(100)).toEqual(['100 connect r1']);
    expect(view.snapshot('e-1', [instance('a-1')])).toEqual(['report watch-opened r1', '[a-1]']);
  });

  it('becomes unreachable after three seconds when no registry responds', () => {
    const view = new Session('r1', 'r2');
    view.start();
    expect(view.pass(1000)).toEqual(['1000 disconnect', '1000 connect r2']);
    expect(view.pass(1000)).toEqual(['2000 disconnect']);
    expect(view.pass(1000)).toEqual([
      '2100 connect r1',
      '3000 report watch-lost r1',
      '3000 unreachable: No registry can be reached at r1, r2: it did not respond in time.',
    ]);
  });

  it('reads input that arrived during a process pause before it times out', () => {
    const view = new Session();
    view.start();
    expect(view.heldUp(3_500)).toEqual([]);
    expect(view.snapshot('e-1', [instance('a-1')])).toEqual(['report watch-opened r1', '[a-1]']);
  });

  it('reconnects with backoff up to two seconds, which a stable stream resets', () => {
    const view = knowing();
    view.pass(3000);
    view.failed();
    const waits: number[] = [];
    for (let round = 0; round < 7; round++) {
      const beforeMs = view.nowMs;
      view.pass((view.wakeMs ?? 0) - view.nowMs);
      waits.push(view.nowMs - beforeMs);
      view.failed();
    }
    expect(waits).toEqual([100, 200, 400, 800, 1600, 2000, 2000]);
    view.pass(2000);
    view.opened();
    view.pass(2000);
    view.failed();
    expect((view.wakeMs ?? 0) - view.nowMs).toBe(100);
  });

  it('reconnects when the stream has been silent for seven seconds', () => {
    const view = knowing();
    expect(view.pass(6000)).toEqual([]);
    view.alive('e-5');
    expect(view.pass(6999)).toEqual([]);
    expect(view.pass(1)).toEqual(['13000 disconnect', '13000 report watch-lost r1']);
    expect(view.pass(100)).toEqual(['13100 connect r1 from e-5']);
  });

  it('disconnects on stop and ignores later frames', () => {
    const view = knowing();
    expect(view.core.step({ type: 'stop' }).map(line)).toEqual(['disconnect', 'wake never']);
    expect(view.put('e-6', instance('a-3'))).toEqual([]);
  });
});

describe('the last known good list', () => {
  it('the last known list is kept while the registry is down', () => {
    const view = knowing();
    expect(view.failed()).toEqual(['report watch-lost r1']);
    for (let attempt = 0; attempt < 20; attempt++) {
      view.pass(2000);
      view.failed();
    }
    expect(shown(view.core.view)).toBe('[a-1 a-2]');
  });

  it('keeps expired instances after a reconnect until they have had time to renew', () => {
    const view = knowing();
    view.failed();
    expect(view.pass(100)).toEqual(['100 connect r1 from e-5']);
    view.opened();
    expect(view.remove('e-6', 'a-1', 'expired')).toEqual(['report watch-opened r1']);
    expect(view.remove('e-7', 'a-2', 'expired')).toEqual([]);
    expect(view.settled('e-7')).toEqual([]);
    expect(view.core.unconfirmed).toBe(2);
    expect(view.beats(3, 'e-7')).toEqual([]);
    expect(view.put('e-8', instance('a-1'))).toEqual([]);
    expect(view.beats(1, 'e-8')).toEqual([]);
    expect(view.beats(1, 'e-8')).toEqual(['[a-1]']);
    expect(view.remove('e-9', 'a-1', 'expired')).toEqual(['[]']);
  });

  it('drops an explicitly withdrawn instance at once, even after a reconnect', () => {
    const view = knowing();
    view.failed();
    view.pass(100);
    view.opened();
    expect(view.remove('e-6', 'a-1', 'withdrawn')).toEqual(['report watch-opened r1', '[a-2]']);
    view.remove('e-7', 'a-2', 'expired');
    expect(view.put('e-8', instance('a-2'))).toEqual([]);
    expect(view.remove('e-9', 'a-2', 'withdrawn')).toEqual(['[]']);
  });

  it('the list only grows while a restarted registry warms, then drops unconfirmed instances', () => {
    const view = knowing();
    view.failed();
    view.pass(100);
    view.opened();
    expect(view.snapshot('f-0', [], true)).toEqual(['report watch-opened r1']);
    expect(view.put('f-1', instance('a-3'))).toEqual(['[a-1 a-2 a-3]']);
    expect(view.put('f-2', instance('a-2'))).toEqual([]);
    expect(view.beats(8, 'f-2')).toEqual([]);
    expect(view.settled('f-2')).toEqual(['[a-2 a-3]']);
  });

  it('keeps unconfirmed instances for five keep-alives even if the registry is warm', () => {
    const view = knowing();
    view.failed();
    view.pass(100);
    view.opened();
    view.snapshot('f-0', []);
    expect(view.beats(1, 'f-0')).toEqual([]);
    expect(view.put('f-1', instance('a-1'))).toEqual([]);
    expect(view.beats(4, 'f-1')).toEqual(['[a-1]']);
  });

  it('restarts the wait for confirmation on each reconnect', () => {
    const view = knowing();
    view.failed();
    view.pass(100);
    view.snapshot('f-0', []);
    view.beats(4, 'f-0');
    view.failed();
    view.pass(100);
    view.snapshot('g-0', []);
    expect(view.beats(4, 'g-0')).toEqual([]);
    expect(view.beats(1, 'g-0')).toEqual(['[]']);
  });

  it('keeps a later incarnation for a while when a new snapshot lists an earlier one', () => {
    const early = '0mb2zzzzy-ffffffff';
    const late = '0mb2zzzzz-00000002';
    const view = new Session();
    view.start();
    view.snapshot('e-1', [instance('a-1', late)]);
    view.failed();
    view.pass(100);
    view.opened();
    expect(view.snapshot('f-1', [instance('a-1', early)])).toEqual(['report watch-opened r1']);
    expect(view.beats(5, 'f-1')).toEqual([`[a-1!${early}]`]);
    expect(view.put('f-2', instance('a-1', late))).toEqual([`[a-1!${late}]`]);
  });

  it('the list survives failover to a registry that does not list all instances yet', () => {
    const view = knowing('r1', 'r2');
    expect(view.failed()).toEqual(['report watch-lost r1', 'connect r2 from e-5']);
    view.opened();
    expect(view.snapshot('x-9', [instance('a-2')])).toEqual(['report watch-opened r2']);
    expect(view.beats(5, 'x-9')).toEqual(['[a-2]']);
  });

  it('the last known list is kept while the view reconnects after a change from an unknown epoch', () => {
    const view = knowing();
    expect(view.put('f-9', instance('a-3'))).toEqual(['disconnect', 'report watch-lost r1']);
    expect(view.pass(100)).toEqual(['75 connect r1']);
    expect(shown(view.core.view)).toBe('[a-1 a-2]');
  });
});
