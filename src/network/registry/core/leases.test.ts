import { describe, expect, it } from 'vitest';
import { must } from '../../../foundation/std/index.ts';
import type { Instance } from '../../calls/index.ts';
import { limits } from '../limits.ts';
import { formatWatchFrame, testInstance } from '../testing/lines.ts';
import { encodeFrame } from '../wire.ts';
import { LeasesCore } from './leases.ts';
import type { LeasesEffect, LeasesEvent } from './leases-events.ts';

/** An effect in one line, as the transcripts below show it. */
function line(effect: LeasesEffect): string {
  switch (effect.type) {
    case 'put-done': {
      const { outcome } = effect;
      if (outcome.result === 'listed') return `listed at ${outcome.revision} for ${outcome.leaseMs}`;
      if (outcome.result === 'full') return `full: ${outcome.bound}`;
      return `fenced by ${outcome.by?.incarnation ?? 'its removal'}`;
    }
    case 'remove-done':
      return `${effect.outcome.removed ? 'removed' : 'not removed'} at ${effect.outcome.revision}`;
    case 'send':
      return `to ${effect.watcher}: ${formatWatchFrame(effect.frame)}`;
    case 'broadcast':
      return `to all: ${formatWatchFrame(effect.frame)}`;
    case 'report':
      return `report ${effect.report.type}`;
  }
}

class Session {
  readonly core: LeasesCore;
  nowMs = 0;

  constructor(options: { readonly warmingMs?: number; readonly historyMax?: number } = {}) {
    this.core = new LeasesCore({ epoch: 'e', nowMs: 0, warmingMs: 0, ...options });
    this.pass(limits.tickMs);
  }

  put(id: string, incarnation: string, extra: Partial<Instance> = {}, sequence?: number): string[] {
    return this.#step({
      type: 'put',
      request: 1,
      nowMs: this.nowMs,
      service: 'a',
      instance: testInstance(id, incarnation, extra),
      leaseMs: 6000,
      sequence,
    });
  }

  remove(id: string, incarnation: string): string[] {
    return this.#step({ type: 'remove', request: 1, nowMs: this.nowMs, service: 'a', id, incarnation });
  }

  watch(service?: string, revision?: number, epoch = 'e'): string[] {
    const from = revision === undefined ? undefined : { epoch, revision };
    return this.#step({ type: 'watch', watcher: 7, nowMs: this.nowMs, service, from });
  }

  /** Lets time pass in ticks; the lines of keep-alives are left out. */
  pass(ms: number): string[] {
    const lines: string[] = [];
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += limits.tickMs;
      lines.push(...this.#step({ type: 'tick', nowMs: this.nowMs }));
    }
    return lines.filter((text) => !text.endsWith(' alive'));
  }

  /** Simulates a pause of the registry, with no ticks and no requests. */
  freeze(ms: number): void {
    this.nowMs += ms;
  }

  #step(event: LeasesEvent): string[] {
    return this.core.step(event).map(line);
  }
}

function snapshotOf(core: LeasesCore): Extract<LeasesEffect, { type: 'send' }>['frame'] {
  const [effect] = core.step({ type: 'watch', watcher: 1, nowMs: limits.tickMs });
  return must(effect?.type === 'send' ? effect.frame : undefined, 'snapshot');
}

/** Returns the bytes left below the registry's list size limit. */
function roomBytes(core: LeasesCore): number {
  return limits.listBytesMax - Buffer.byteLength(encodeFrame(snapshotOf(core)));
}

describe('leases', () => {
  it('lists an instance, renews it without a new revision, and drops it on expiry', () => {
    const registry = new Session();
    expect(registry.put('a-1', 'i1')).toEqual(['to all: e-1 put a/a-1 i1 ready', 'listed at 1 for 6000']);
    expect(registry.pass(4000)).toEqual([]);
    expect(registry.put('a-1', 'i1')).toEqual(['listed at 1 for 6000']);
    expect(registry.pass(5750)).toEqual([]);
    expect(registry.pass(250)).toEqual(['to all: e-2 remove a/a-1 i1 expired']);
    expect(registry.core.list()).toEqual([]);
  });

  // A control character takes six bytes as escaped JSON, so a limit that counted characters or raw bytes
  // would be exceeded.
  it.each(['x', '\u0001', '\u{1f512}'])(
    'keeps the snapshot within the size limit, with %j',
    (character) => {
      const registry = new Session();
      const bytes = Buffer.byteLength(JSON.stringify(character)) - 2;
      const metadata = { a: character.repeat(11_000 / bytes) };
      let count = 0;
      while (registry.put(`a-${count}`, 'i1', { metadata }).length === 2) count += 1;
      const { revision } = registry.core.position;
      expect(count).toBeGreaterThan(500);
      expect(registry.put('one-more', 'i1', { metadata })).toEqual(['full: listBytesMax']);
      expect(registry.put('a-0', 'i2', { metadata, zone: 'z'.repeat(64 * 1024) })).toEqual([
        'full: instanceBytesMax',
      ]);
      expect(registry.core.position.revision).toBe(revision);
      const frame = snapshotOf(registry.core);
      expect(encodeFrame(frame).length).toBeLessThan(limits.sseLineCharsMax);
      expect(Buffer.byteLength(encodeFrame(frame))).toBeLessThan(limits.listBytesMax + 1000);
    },
  );

  it('allows renewals, drains and shrinking when full, and additions once space is freed', () => {
    const registry = new Session();
    const metadata = { a: 'x'.repeat(11_000) };
    let count = 0;
    while (registry.put(`a-${count}`, 'i1', { metadata }).length === 2) count += 1;
    // The state `draining` is three characters longer, and the list has no room left for that.
    const rest = { a: 'x'.repeat(roomBytes(registry.core) - 3 * count - 200) };
    expect(registry.put('rest', 'i1', { metadata: rest })).toHaveLength(2);
    expect(registry.put('small', 'i1')).toHaveLength(2);
    expect(registry.put('another', 'i1')).toEqual(['full: listBytesMax']);
    const { revision } = registry.core.position;
    expect(registry.put('a-1', 'i1', { metadata })).toEqual([`listed at ${revision} for 6000`]);
    for (let index = 0; index < count; index++) {
      const [said] = registry.put(`a-${index}`, 'i1', { metadata, state: 'draining' });
      expect(said).toBe(`to all: e-${revision + 1 + index} put a/a-${index} i1 draining`);
    }
    expect(registry.put('one-more', 'i1', { metadata })).toEqual(['full: listBytesMax']);
    registry.remove('a-1', 'i1');
    expect(registry.put('more', 'i1', { metadata })).toHaveLength(2);
    expect(registry.put('one-more', 'i1', { metadata })).toEqual(['full: listBytesMax']);
    registry.put('a-2', 'i1');
    expect(registry.put('one-more', 'i1', { metadata: { a: 'x'.repeat(10_000) } })).toHaveLength(2);
  });
});

describe('watching', () => {
  it('marks snapshots as warming at startup, and then broadcasts settled', () => {
    const registry = new Session({ warmingMs: 6000 });
    registry.put('a-1', 'i1');
    expect(registry.watch('a')).toEqual(['to 7: e-1 snapshot warming [a/a-1]']);
    expect(registry.watch('a', 1)).toEqual(['to 7: e-1 alive']);
    registry.pass(3000);
    registry.put('a-1', 'i1');
    expect(registry.pass(3000)).toEqual(['to all: e-1 settled']);
    expect(registry.watch('a')).toEqual(['to 7: e-1 snapshot [a/a-1]']);
  });

  it('sends a keep-alive every two seconds', () => {
    const core = new LeasesCore({ epoch: 'e', nowMs: 0, warmingMs: 0 });
    const said: number[] = [];
    for (let nowMs = 0; nowMs <= 10_000; nowMs += limits.tickMs) {
      if (core.step({ type: 'tick', nowMs }).some((effect) => line(effect).endsWith('alive')))
        said.push(nowMs);
    }
    expect(said).toEqual([2000, 4000, 6000, 8000, 10_000]);
  });
});

describe('registry pauses and self-preservation', () => {
  it('extends all leases by the time for which the registry was paused', () => {
    const registry = new Session();
    registry.put('a-1', 'i1');
    registry.pass(2000);
    registry.freeze(60_000);
    expect(registry.pass(250)).toEqual(['report stalled']);
    expect(registry.pass(3750)).toEqual([]);
    expect(registry.pass(250)).toEqual(['to all: e-2 remove a/a-1 i1 expired']);
  });

  it('suspends expiry for a limited time when most leases expire at once', () => {
    const registry = new Session();
    for (const id of ['a-1', 'a-2', 'a-3', 'a-4', 'a-5', 'a-6']) registry.put(id, 'i1');
    registry.pass(2000);
    registry.put('a-6', 'i1');
    expect(registry.pass(4000)).toEqual(['report expiry-held']);
    registry.put('a-6', 'i1');
    expect(registry.pass(4000)).toEqual([]);
    for (let passedMs = 4000; passedMs < limits.massExpiryHoldMs - 2000; passedMs += 2000) {
      registry.put('a-6', 'i1');
      expect(registry.pass(2000)).toEqual([]);
    }
    registry.put('a-6', 'i1');
    const lines = registry.pass(2000);
    expect(lines[0]).toBe('report expiry-released');
    expect(lines.length).toBe(6);
    expect(registry.core.list().map((one) => one.instance.id)).toEqual(['a-6']);
  });

  it('suspends expiry when all leases expire in quick succession', () => {
    const registry = new Session();
    for (let number = 1; number <= 8; number++) {
      registry.put(`a-${number}`, 'i1');
      registry.pass(250);
    }
    expect(registry.pass(6000)).toEqual(['report expiry-held']);
    expect(registry.core.list()).toHaveLength(8);
  });

  it('expires leases normally when only half of the instances are silent', () => {
    const registry = new Session();
    for (let number = 1; number <= 10; number++) registry.put(`a-${number}`, 'i1');
    registry.pass(3000);
    for (let number = 6; number <= 10; number++) registry.put(`a-${number}`, 'i1');
    const lines = registry.pass(3000);
    expect(lines).toHaveLength(5);
    expect(lines.every((line) => line.endsWith('expired'))).toBe(true);
  });

  it('gives stragglers a grace period once most instances have renewed again', () => {
    const registry = new Session();
    const ids = ['a-1', 'a-2', 'a-3', 'a-4'];
    for (const id of ids) registry.put(id, 'i1');
    expect(registry.pass(8000)).toEqual(['report expiry-held']);
    registry.put('a-1', 'i1');
    registry.put('a-2', 'i1');
    expect(registry.pass(2000)).toEqual([]);
    registry.put('a-1', 'i1');
    registry.put('a-2', 'i1');
    registry.put('a-3', 'i1');
    expect(registry.pass(2250)).toEqual(['report expiry-released', 'to all: e-5 remove a/a-4 i1 expired']);
  });
});
