import { describe, expect, it } from 'vitest';
import type { Instance } from '../discovery.ts';
import { failedOutcome, okOutcome, TestUpstream, testInstance } from '../testing/upstream.ts';

const inZone = (zone: string, ...ids: string[]): Instance[] =>
  ids.map((id) => ({ ...testInstance(id), zone }));

function zoned(count: number): TestUpstream {
  const ids = (zone: string): string[] =>
    Array.from({ length: count }, (_, index) => `${zone}-${index + 1}`);
  return new TestUpstream([...inZone('near', ...ids('near')), ...inZone('far', ...ids('far'))], {
    balance: 'p2c',
    zone: 'near',
  });
}

/** Returns how many calls fail, at 100 calls per second, while all instances in the local zone fail. */
function lostOf(upstream: TestUpstream, calls: number, idempotent: boolean): number {
  const isNear = (id: string | undefined): boolean => id?.startsWith('near') === true;
  let lost = 0;
  for (let index = 0; index < calls; index++) {
    upstream.nowMs += 10;
    upstream.call('x', { idempotent });
    while (upstream.get('x').state !== 'ended') {
      if (upstream.get('x').state !== 'sending') upstream.pass('x');
      else upstream.ends('x', isNear(upstream.at('x')) ? failedOutcome : okOutcome);
    }
    if (isNear(upstream.get('x').answered?.endpoint.instance.id)) lost += 1;
  }
  return lost;
}

describe('an outage of the whole local zone', () => {
  it('a local zone outage loses almost no idempotent calls, which retry in another zone', () => {
    for (const count of [2, 3, 5]) {
      expect(lostOf(zoned(count), 2_000, true), `${count} and ${count}`).toBeLessThan(20);
    }
  });

  it('suspends the zone preference after a few non-idempotent calls fail', () => {
    for (const count of [2, 3, 5]) {
      expect(lostOf(zoned(count), 6_000, false), `${count} and ${count}`).toBeLessThan(300);
    }
  });
});
