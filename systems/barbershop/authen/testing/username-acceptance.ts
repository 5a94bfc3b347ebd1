import type { Database } from 'holdfast/database';
import { openDatabase, sql } from 'holdfast/database';
import type { TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { Passwords } from 'holdfast/identity';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { type AuthenTables, migrations } from '../schema.ts';
import { AuthenInstances } from './instances.ts';

const password = 'secret';
const taken = { username: ['A user with this username already exists.'] };
const oldSpellings = ['Olga', 'olga', 'olga '];

/** Checks that the spellings of a username are one account, on a database that began at schema version 3. */
export function usernameNormalizationAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  const host = nodeHost({ faultsAllowed: false });
  const { random } = host;
  let authen: AuthenInstances;
  let old: Database<AuthenTables>;
  let hash: string;

  const insertAsVersion3 = (username: string) =>
    sql`INSERT INTO users (username, password, first_name, last_name, user_type)
      VALUES (${username}, ${hash}, 'A', 'B', 'customer') ON CONFLICT (username) DO NOTHING`.execute(old);
  const signUp = (username: string) =>
    authen.ask('POST', '/authen/signup', { body: { username, password, first_name: 'A', last_name: 'B' } });
  const signIn = async (username: string) => {
    const { body } = await authen.ask('POST', '/authen/signin', { body: { username, password } });
    return (body as { user_id?: number }).user_id;
  };

  describe(`usernames on ${name}`, () => {
    beforeAll(async () => {
      const place = await newPlace();
      old = await openDatabase(place.place, {
        host,
        schema: { owner: 'authen', migrations: migrations.slice(0, 3) },
      });
      hash = await new Passwords(random).hash(password);
      const fillers = Array.from({ length: limits.keysFilledMax }, (_, index) => `filler ${index}`);
      await Promise.all(fillers.map(insertAsVersion3));
      for (const username of [...oldSpellings, 'Émile']) await insertAsVersion3(username);
      authen = await AuthenInstances.start(place);
    });
    afterAll(async () => {
      await old?.destroy();
      await authen?.stop();
    });

    it.each([
      ['Anna', 'anna', 'anna ', ' ANNA\n', 'anna\u00a0', 'an\u200bna', 'ａｎｎａ'],
      ['Jürgen Groß', 'JU\u0308RGEN  GROSS'],
      ['Οδυσσεύς', 'ΟΔΥΣΣΕΎΣ'],
      ['İpek', 'ipek'],
    ])('gives one account to concurrent sign-ups as %j', async (...spellings) => {
      const refused = (await Promise.all(spellings.map(signUp))).filter(({ status }) => status !== 201);
      expect(refused.map(({ body }) => body)).toEqual(spellings.slice(1).map(() => taken));
      const ids = new Set(await Promise.all(spellings.map(signIn)));
      expect([...ids]).toEqual([expect.any(Number)]);
    });

    it('treats accented names as distinct, and refuses a name of invisible characters', async () => {
      expect([(await signUp('rene')).status, (await signUp('rené')).status]).toEqual([201, 201]);
      expect((await signUp('\u200b')).body).toEqual({ username: ['This field may not be blank.'] });
    });

    it('existing accounts sign in with their own spelling, and no new spelling can sign up', async () => {
      const ids = await Promise.all(oldSpellings.map(signIn));
      expect([...new Set(ids)]).toEqual(oldSpellings.map(() => expect.any(Number)));
      expect(await signIn('OLGA')).toBeUndefined();
      expect(await signIn('émile')).toEqual(expect.any(Number));
      for (const username of ['OLGA', 'ÉMILE']) expect((await signUp(username)).body).toEqual(taken);
    });

    it('sees an account that an instance of the previous version adds meanwhile', async () => {
      await insertAsVersion3('Late');
      expect(await signIn('Late')).toEqual(expect.any(Number));
      expect((await signUp('late')).body).toEqual(taken);
    });
  });
}
