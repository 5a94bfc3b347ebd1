import { must } from 'holdfast/std';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BarbershopUnderTest, type Instances } from './barbershop.ts';

/** The password of every test user. Tests search for it in places where it must not appear. */
export const testPassword = 'known to me alone';
export const testUserFirstAndLastName = { first_name: 'Anna', last_name: 'Dunn' };

export type UserHeaders = Readonly<Record<string, string>>;

export interface TestUser {
  readonly id: number;
  readonly token: string;
  /**
   * The headers that identify the user: a token or, in lab mode (`AUTH=lab`), the unverified X-User header.
   */
  readonly headers: UserHeaders;
}

export interface BarbershopFixture {
  readonly shop: BarbershopUnderTest;
  /** Anna and Carl are customers, and Ben is an employee. */
  readonly anna: TestUser;
  readonly ben: TestUser;
  readonly carl: TestUser;
  /**
   * Whether the barbershop runs in lab mode (`AUTH=lab`), in which anonymous callers get a different status
   * and every user has admin rights.
   */
  readonly isLab: boolean;
}

/** Starts a barbershop once for all tests of the enclosing suite. */
export function openBarbershopFixture({
  isLab,
  instances,
}: Pick<BarbershopFixture, 'isLab'> & { readonly instances?: Instances }): () => BarbershopFixture {
  let shop: BarbershopUnderTest | undefined;
  let stage: BarbershopFixture | undefined;
  beforeAll(async () => {
    // Use the debug level, so that tests see everything that could be logged.
    const env = { LOG_LEVEL: 'debug', PASSWORD_MEMORY_KIB: '8', ...(isLab ? { AUTH: 'lab' } : {}) };
    shop = await BarbershopUnderTest.start(env, undefined, instances);
    const place = { shop, isLab };
    const anna = await signUpAndSignIn(place, 'anna');
    const ben = await signUpAndSignIn(place, 'ben', { type: 'employee' });
    stage = { ...place, anna, ben, carl: await signUpAndSignIn(place, 'carl') };
  });
  afterAll(() => shop?.stop());
  return () => must(stage, 'a stage while tests run');
}

/**
 * Runs the suites one after the other in one open shop under `holdfast up`. A suite that stops or overloads
 * a service comes last, or gets a shop of its own.
 */
export function describeOpenShop(
  title: string,
  options: Parameters<typeof openBarbershopFixture>[0],
  suites: readonly ((stage: () => BarbershopFixture) => void)[],
): void {
  describe(title, () => {
    const stage = openBarbershopFixture(options);
    for (const suite of suites) suite(stage);

    it('has logged no password, token or hash', () => {
      for (const secret of [testPassword, 'eyJ', 'argon2']) expect(stage().shop.log).not.toContain(secret);
    });
  });
}

/** Signs up a new user and signs them in. */
export async function signUpAndSignIn(
  place: Pick<BarbershopFixture, 'shop' | 'isLab'>,
  username: string,
  given: object = {},
): Promise<TestUser> {
  const body = { username, password: testPassword, ...testUserFirstAndLastName, ...given };
  const { status, text } = await place.shop.ask('POST', '/authen/authen/signup', body);
  expect([status, text]).toEqual([201, '{"detail":"Successfully registered."}']);
  return signIn(place, username);
}

export async function signIn(
  { shop, isLab }: Pick<BarbershopFixture, 'shop' | 'isLab'>,
  username: string,
): Promise<TestUser> {
  const { status, body } = await shop.ask('POST', '/authen/authen/signin', {
    username,
    password: testPassword,
  });
  expect(status).toBe(200);
  const { user_id: id, token } = body as { user_id: number; token: string };
  return { id, token, headers: isLab ? { 'x-user': String(id) } : { authorization: `Bearer ${token}` } };
}
