import type { Database } from 'holdfast/database';
import { openDatabase } from 'holdfast/database';
import { enablePublishing } from 'holdfast/events';
import { nodeHost } from 'holdfast/host/node';
import { type Argon2Cost, Gateways, Passwords } from 'holdfast/identity';
import { parseEnvironment } from 'holdfast/service';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { authenEvents } from '../events.ts';
import { AccountLifecycle } from './accounts.ts';
import { SignInAttemptLimiter } from './attempts.ts';
import { UserChangeFeed } from './changes.ts';
import { limits } from './limits.ts';
import { TokenRevocationNotifier } from './revocations.ts';
import { type AuthenTables, migrations } from './schema.ts';
import { openSigningKeys } from './signing-keys.ts';
import { UserRepository } from './users.ts';

const host = nodeHost({ faultsAllowed: false });
const { clock, random } = host;
const cheap: Argon2Cost = { memoryKib: 64, passes: 1, parallelism: 1 };
const dearer: Argon2Cost = { memoryKib: 128, passes: 2, parallelism: 1 };
const anna = {
  username: 'anna',
  password: 'secret',
  firstName: 'A',
  lastName: 'D',
  userType: 'customer',
} as const;

let database: Database<AuthenTables>;
/** The Argon2 cost of every hash computed. */
let work: Argon2Cost[];

async function accountsAt(cost: Argon2Cost): Promise<AccountLifecycle> {
  const context = {
    host,
    log: {} as never,
    env: parseEnvironment({ HOLDFAST_REGISTRY: 'none' }),
    discovery: { watch: () => () => {} },
  };
  const changes = new UserChangeFeed(database, clock);
  return new AccountLifecycle({
    users: new UserRepository(database, changes),
    passwords: new Passwords(random, cost, (event) => work.push(event.cost)),
    attempts: new SignInAttemptLimiter(database, clock),
    keys: await openSigningKeys(database, clock),
    revocations: new TokenRevocationNotifier(changes, new Gateways(context), context),
    clock,
  });
}

beforeEach(async () => {
  work = [];
  database = await openDatabase({ file: ':memory:' }, { host, schema: { owner: 'authen', migrations } });
  await enablePublishing(database, authenEvents, host);
});
afterEach(() => database.destroy());

it('refuses a password change whose session has ended since it arrived', async () => {
  const accounts = await accountsAt(cheap);
  const user = await accounts.signUp(anna);
  await accounts.signOut(user.id);

  const change = { from: anna.password, to: 'another', address: '::1' };
  expect(await accounts.changePassword(user, change)).toBe(false);
});

describe('signing in', () => {
  it('does not count below zero after refunds from the previous window', async () => {
    let nowMs = 0;
    const attempts = new SignInAttemptLimiter(database, { wallMs: () => nowMs });
    for (let n = 0; n < 3; n++) await attempts.begin('anna', '::1');
    nowMs += limits.attemptsWindowMs;
    for (let n = 0; n < 3; n++) await attempts.takeBack('anna', '::1');
    for (let n = 0; n < limits.attemptsAtAccountMax; n++) await attempts.begin('anna', '::1');
    await expect(attempts.begin('anna', '::1')).rejects.toThrow('Too many failed attempts');
  });

  it('does the same hashing work for an unknown user as for a wrong password', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    const workOf = async (username: string, password: string) => {
      work = [];
      expect(await accounts.signIn(username, password, '::1')).toBeUndefined();
      return work;
    };
    expect(await workOf('anna', 'wrong')).toEqual([cheap]);
    for (const nobody of ['nobody', '', 'x'.repeat(9_999)])
      expect(await workOf(nobody, 'wrong')).toEqual([cheap]);
  });

  it('rehashes a password once after the hash cost changes', async () => {
    await (await accountsAt(cheap)).signUp(anna);
    const accounts = await accountsAt(dearer);
    work = [];
    expect(await accounts.signIn('anna', 'wrong', '::1')).toBeUndefined();
    expect(work).toEqual([cheap]);
    for (let time = 0; time < 2; time++)
      expect(await accounts.signIn('anna', 'secret', '::1')).toBeDefined();
    expect(work).toEqual([cheap, cheap, dearer, dearer]);
  });

  it('sign-in is rate-limited per account and address after too many failures', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    const tries = (username: string, count: number) =>
      Promise.allSettled(
        Array.from({ length: count }, () => accounts.signIn(username, 'wrong', '10.0.0.1')),
      );
    for (const username of ['anna', 'nobody']) {
      const refused = (await tries(username, limits.attemptsAtAccountMax + 5)).filter(
        ({ status }) => status === 'rejected',
      );
      expect(refused).toHaveLength(5);
    }
    await expect(accounts.signIn('anna', 'secret', '10.0.0.1')).rejects.toMatchObject({
      code: 'resource_exhausted',
      retryAfterMs: expect.any(Number),
    });
    expect(await accounts.signIn('anna', 'secret', '10.0.0.2')).toBeDefined();
  });

  it('sign-in is rate-limited per address after too many failures across accounts', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    for (let index = 0; index < limits.attemptsOfAddressMax; index++) {
      await accounts.signIn(`user ${index}`, 'wrong', '10.0.0.1');
    }
    await expect(accounts.signIn('anna', 'secret', '10.0.0.1')).rejects.toThrow('Too many failed attempts');
    const rows = await database.selectFrom('sign_in_attempts').select('subject').execute();
    await expect(accounts.signIn('one more', 'wrong', '10.0.0.1')).rejects.toThrow();
    expect(await database.selectFrom('sign_in_attempts').select('subject').execute()).toEqual(rows);
  });

  it('does not count successful attempts towards the rate limit', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    for (let time = 0; time < 2 * limits.attemptsAtAccountMax; time++) {
      expect(await accounts.signIn('anna', 'secret', '::1')).toBeDefined();
    }
  });

  it('does not count a rejected burst with the right password as failures', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    const signIn = () => accounts.signIn('anna', 'secret', '::1');
    const atOnce = Array.from({ length: 2 * limits.attemptsAtAccountMax }, signIn);
    const refused = (await Promise.allSettled(atOnce)).filter(({ status }) => status === 'rejected');
    expect(refused.length).toBeGreaterThan(0);
    expect(await signIn()).toBeDefined();
  });

  it('does not count an attempt that fails on a corrupt password hash', async () => {
    const accounts = await accountsAt(cheap);
    await accounts.signUp(anna);
    await database.updateTable('users').set({ password: 'damaged' }).execute();
    for (let time = 0; time <= limits.attemptsAtAccountMax; time++) {
      await expect(accounts.signIn('anna', 'secret', '::1')).rejects.toMatchObject({ code: 'data_loss' });
    }
  });

  it('rejects password hashing beyond a bounded queue', async () => {
    const passwords = new Passwords(random, cheap);
    const many = Array.from({ length: 35 }, () => passwords.hash('x'));
    const refused = (await Promise.allSettled(many)).filter(({ status }) => status === 'rejected');
    expect(refused).toHaveLength(3);
    await expect(passwords.hash('x')).resolves.toMatch(/^\$argon2id\$v=19\$m=64,t=1,p=1\$/);
  });
});
