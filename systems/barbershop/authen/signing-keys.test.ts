import { openDatabase } from 'holdfast/database';
import { newSqlite } from 'holdfast/database/testing';
import type { Clock } from 'holdfast/host';
import { nodeHost } from 'holdfast/host/node';
import type { SigningKeys } from 'holdfast/identity';
import { expect, it } from 'vitest';
import { KeySource, TokenVerifier } from '../../../src/network/identity/index.ts';
import { limits } from './limits.ts';
import { migrations } from './schema.ts';
import { openSigningKeys } from './signing-keys.ts';

const keyAnnouncedMs = 3_600_000;
const keyRotationMs = 7 * 24 * keyAnnouncedMs;

const host = nodeHost({ faultsAllowed: false });

class HandClock implements Clock {
  atMs = 1_700_000_000_000;
  nowMs = (): number => this.atMs;
  wallMs = (): number => this.atMs;
  setTimer(): never {
    throw new Error('Nothing here waits.');
  }
}

it('all instances sign with the same keys, and no token is refused while they change', async () => {
  const { place, remove } = await newSqlite();
  const databases = await Promise.all(
    [1, 2, 3].map(() => openDatabase(place, { host, schema: { owner: 'authen', migrations } })),
  );
  try {
    const clock = new HandClock();
    const instances = await Promise.all(databases.map((database) => openSigningKeys(database, clock)));
    const [first, ...others] = instances as [SigningKeys, ...SigningKeys[]];
    expect(first.publicKeys.keys).toHaveLength(1);
    for (const { publicKeys } of others) expect(publicKeys).toEqual(first.publicKeys);
    expect(JSON.stringify(first.publicKeys)).not.toContain('"d"');
    const seen = new Set(first.publicKeys.keys.map(({ kid }) => kid));
    const keys = new KeySource(async () => (others[0] as SigningKeys).publicKeys, clock);
    const verifier = new TokenVerifier({ issuer: 'authen', audience: 'gateway', keys, clock });
    const issue = (by: SigningKeys) =>
      by.issue({ user: '7', audience: 'gateway', lifetimeMs: limits.tokenLifetimeMs });
    const endMs = clock.atMs + 3 * keyRotationMs;
    let changedAtMs = clock.atMs;
    while (clock.atMs < endMs) {
      await Promise.all(instances.map((each) => each.refresh()));
      for (const each of instances) expect((await verifier.verify(await issue(each))).user).toBe('7');
      for (const { kid } of first.publicKeys.keys) {
        if (!seen.has(kid)) changedAtMs = clock.atMs;
        seen.add(kid);
      }
      expect(first.publicKeys.keys.length).toBeLessThanOrEqual(2);
      // Advance the clock in small increments until the new key is used for signing, and in large increments
      // while nothing changes.
      const isChanging = clock.atMs < changedAtMs + 2 * keyAnnouncedMs;
      clock.atMs += keyAnnouncedMs * (isChanging ? 0.5 : 12);
    }
    expect(seen.size).toBe(3);
  } finally {
    await Promise.all(databases.map((database) => database.destroy()));
    await remove();
  }
});

it('a temporary forward clock jump neither drops a key nor blocks later rotation', async () => {
  const clock = new HandClock();
  const database = await openDatabase(
    { file: ':memory:' },
    { host, schema: { owner: 'authen', migrations } },
  );
  const signing = await openSigningKeys(database, clock);
  const [first] = signing.publicKeys.keys;
  clock.atMs += 10 * keyRotationMs;
  await signing.refresh();
  clock.atMs -= 10 * keyRotationMs;
  await signing.refresh();
  expect(signing.publicKeys.keys[0]).toEqual(first);
  clock.atMs += keyRotationMs;
  await signing.refresh();
  clock.atMs += keyAnnouncedMs;
  await signing.refresh();
  expect(signing.publicKeys.keys).toHaveLength(3);
  expect(signing.publicKeys.keys[0]).not.toEqual(first);
  await database.destroy();
});
