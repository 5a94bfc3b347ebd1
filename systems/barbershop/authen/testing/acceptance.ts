import type { TestPlace } from 'holdfast/database/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ChangedUser } from '../../changes/changed-user.ts';
import { AuthenInstances, clusterKey } from './instances.ts';

const anna = { username: 'anna', password: 'secret', first_name: 'Anna', last_name: 'Dunn' };
const refused = (detail: string) => ({ detail });
const unknown = refused('User not found.');
const noCredentials = refused('No auth. credentials provided.');

/** Acceptance tests of authen, for any database engine. */
export function authenAcceptance(name: string, newPlace: () => Promise<TestPlace>): void {
  let authen: AuthenInstances;

  beforeAll(async () => {
    authen = await AuthenInstances.start(await newPlace());
  });
  afterAll(() => authen?.stop());

  const ask: AuthenInstances['ask'] = (...asked) => authen.ask(...asked);
  const brief = async (...asked: Parameters<AuthenInstances['ask']>) => {
    const { status, body } = await ask(...asked);
    return [status, body];
  };

  describe(`authen on ${name}`, () => {
    it('signs users up and in', async () => {
      const registered = [201, refused('Successfully registered.')];
      expect(await brief('POST', '/authen/signup', { body: anna })).toEqual(registered);
      const barber = { ...anna, username: 'ben', type: 'employee' };
      expect(await brief('POST', '/authen/signup', { body: barber })).toEqual(registered);
      expect(await brief('POST', '/authen/signin', { body: anna })).toEqual([
        200,
        { user_id: expect.any(Number), token: expect.stringMatching(/^[\w-]+\.[\w-]+\.[\w-]+$/) },
      ]);
      const headers = { 'x-holdfast-key': clusterKey };
      const { body } = await ask('POST', '/authen/signin', { body: barber });
      const id = (body as { user_id: number }).user_id;
      expect(await brief('GET', `/utilities/check?user_id=${id}`, { headers })).toEqual([
        200,
        { first_name: 'Anna', last_name: 'Dunn', user_type: 'employee' },
      ]);
    });

    it('reports a validation error for each invalid field', async () => {
      const signUp = (body: unknown) => brief('POST', '/authen/signup', { body });
      const required = ['This field is required.'];
      const all = { username: required, password: required, first_name: required, last_name: required };
      for (const body of [undefined, {}, [], 'null', '7']) expect(await signUp(body)).toEqual([400, all]);
      const long = (length: number) => [`Ensure this field has no more than ${length} characters.`];
      const tooLong = {
        username: 'u'.repeat(33),
        password: 'p'.repeat(129),
        first_name: '🎈'.repeat(17),
        last_name: 'l'.repeat(17),
        user_type: 'admin',
      };
      expect(await signUp(tooLong)).toEqual([
        400,
        {
          username: long(32),
          password: long(128),
          first_name: long(16),
          last_name: long(16),
          user_type: ['"admin" is not a valid choice: customer or employee.'],
        },
      ]);
      const wrong = { username: 7, password: '   ', first_name: 'a\0b', last_name: '\ud800', type: {} };
      expect(await signUp(wrong)).toEqual([
        400,
        {
          username: ['This must be a text.'],
          password: ['This field may not be blank.'],
          first_name: ['Control characters are not allowed.'],
          last_name: ['Control characters are not allowed.'],
          type: ['This is not a valid choice: customer or employee.'],
        },
      ]);
      expect(await signUp('{"username":')).toEqual([400, { detail: expect.stringContaining('not JSON') }]);
      const longest = { username: '🎈'.repeat(32), password: 'é'.repeat(128), first_name: 'x'.repeat(16) };
      expect((await signUp({ ...longest, last_name: 'ü'.repeat(16) }))[0]).toBe(201);
    });

    it('gives a username to exactly one of several concurrent sign-ups', async () => {
      const body = { ...anna, username: 'only one' };
      const all = await Promise.all(
        Array.from({ length: 6 }, () => brief('POST', '/authen/signup', { body })),
      );
      const taken = [400, { username: ['A user with this username already exists.'] }];
      expect(all.filter(([status]) => status === 201)).toHaveLength(1);
      expect(all.filter(([status]) => status !== 201)).toEqual(Array(5).fill(taken));
    });

    it('refuses sign-in without the exact username and password', async () => {
      const { id } = await authen.join('carl');
      const invalid = [400, refused('Invalid credentials.')];
      const bodies = [
        ...[undefined, {}, [], { username: 'carl' }, { password: 'secret of carl' }],
        { username: 'carl', password: 'Secret of carl' },
        { username: 'nobody', password: 'secret of carl' },
        { username: "carl' --", password: 'x' },
        { username: 'carl', password: { $ne: '' } },
        { username: 'carl\0', password: 'secret of carl' },
        { username: "' OR 1=1 --", password: "' OR 1=1 --" },
      ];
      for (const body of bodies) expect(await brief('POST', '/authen/signin', { body })).toEqual(invalid);
      expect((await authen.signIn('carl')).id).toBe(id);
    });

    it('stores SQL and script input as plain text', async () => {
      const fields = { username: "x'); DROP TABLE users;--", password: "'", user_type: 'employee' };
      const names = { first_name: '<script>a()', last_name: 'O\'Neil "$1" \\' };
      expect((await ask('POST', '/authen/signup', { body: { ...fields, ...names } })).status).toBe(201);
      for (const path of ['/users/list/employee', '/list/employee']) {
        const { status, body, headers } = await ask('GET', path);
        expect([status, headers.get('content-type')]).toEqual([200, 'application/json; charset=utf-8']);
        expect(body).toContainEqual({ id: expect.any(Number), ...names, rating: '0.0' });
      }
      const { body } = await ask('POST', '/authen/signin', { body: fields });
      expect(body).toMatchObject({ token: expect.any(String) });
    });

    it('lists all users only to admins, without passwords', async () => {
      const dora = await authen.join('dora');
      const list = '/users/list/all';
      expect(await brief('GET', list)).toEqual([401, noCredentials]);
      const notAllowed = [403, refused('You are not allowed to do that.')];
      expect(await brief('GET', list, { headers: dora.headers })).toEqual(notAllowed);
      const { headers } = await authen.joinAsAdmin('root');
      const { status, body } = await ask('GET', list, { headers });
      expect(status).toBe(200);
      const names = { username: 'dora', first_name: 'Anna', last_name: 'Dunn' };
      expect(body).toContainEqual({ id: dora.id, user_type: 'customer', ...names, rating: '0.0' });
      expect(JSON.stringify(body)).not.toMatch(/argon2|secret/);
      const { body: later } = await ask('GET', `${list}?after=${dora.id}`, { headers });
      expect((later as { id: number }[]).every(({ id }) => id > dora.id)).toBe(true);
      expect((await ask('GET', `${list}?after=x`, { headers })).status).toBe(400);
    });

    it('rates employees', async () => {
      const { id, headers } = await authen.join('emil');
      const barber = await authen.join('fred', 'employee');
      const rate = (query: string, by = headers) =>
        brief('PATCH', `/users/patch/rating${query}`, { headers: by });
      const both = [400, refused('Both user_id and new_rating are required.')];
      for (const query of ['', '?user_id=1', '?new_rating=1', '?user_id=&new_rating=']) {
        expect(await rate(query)).toEqual(both);
      }
      const of = (rating: string, user: unknown = barber.id) => `?user_id=${user}&new_rating=${rating}`;
      for (const rating of ['x', 'NaN', 'Infinity', '0x1', "1'--", '4,5', '+', '1e1']) {
        expect(await rate(of(encodeURIComponent(rating)))).toEqual([
          400,
          refused('Rating must be a valid number.'),
        ]);
      }
      for (const rating of ['-0.1', '5.01', '99999999999']) {
        expect(await rate(of(rating))).toEqual([400, refused('Rating must be between 0 and 5.')]);
      }
      for (const user of [999_999, 0, -1, 'x', '1e3', 99_999_999_999, '1%20OR%201=1']) {
        expect(await rate(of('3', user))).toEqual([404, unknown]);
      }
      expect(await rate(of('3', id))).toEqual([403, refused('This is invalid transaction.')]);
      expect(await rate(of('3'), {})).toEqual([401, noCredentials]);
      const updated = { message: 'Rating updated successfully.', new_rating: 4.5 };
      expect(await rate(of('4.5'))).toEqual([200, updated]);
      const { body } = await ask('GET', '/users/list/employee');
      const names = { first_name: 'Anna', last_name: 'Dunn' };
      expect(body).toContainEqual({ id: barber.id, ...names, rating: '4.5' });
    });

    it('lets a user or an admin delete the account, revoking its tokens at once', async () => {
      const gina = await authen.join('gina');
      const hans = await authen.join('hans');
      const remove = (id: unknown, headers = {}) => brief('DELETE', `/users/delete/${id}`, { headers });
      expect(await remove(gina.id)).toEqual([401, noCredentials]);
      expect(await remove(gina.id, hans.headers)).toEqual([
        403,
        refused('You are not allowed to do that.'),
      ]);
      expect(await remove(gina.id, gina.headers)).toEqual([204, undefined]);
      expect(await remove(gina.id, gina.headers)).toEqual([401, refused('Invalid auth. credentials.')]);
      const { headers } = await authen.joinAsAdmin('boss');
      expect(await remove(hans.id, headers)).toEqual([204, undefined]);
      for (const id of [hans.id, 0, 'x', '1%20OR%201=1']) {
        expect(await remove(id, headers)).toEqual([404, unknown]);
      }
      const password = 'secret of gina';
      const { status } = await ask('POST', '/authen/signin', { body: { username: 'gina', password } });
      expect(status).toBe(400);
    });

    it("returns a user's name and type to authenticated callers", async () => {
      const { id, headers } = await authen.join('ida');
      const check = (query: string, by = headers) =>
        brief('GET', `/utilities/check${query}`, { headers: by });
      const named = { first_name: 'Anna', last_name: 'Dunn', user_type: 'customer' };
      expect(await check(`?user_id=${id}`)).toEqual([200, named]);
      const missing = [400, refused('user_id to check was not provided.')];
      for (const query of ['', '?user_id=']) expect(await check(query)).toEqual(missing);
      for (const user of ['999999', 'x', '-1', '1;']) {
        expect(await check(`?user_id=${user}`)).toEqual([400, unknown]);
      }
      expect(await check(`?user_id=${id}`, {})).toEqual([401, noCredentials]);
    });

    it('serves the user change feed from every instance', async () => {
      const ask = async (
        port: number | undefined,
        after: unknown,
        headers = { 'x-holdfast-key': clusterKey },
      ) => {
        const answer = await fetch(`http://127.0.0.1:${port}/_holdfast/changes?after=${after}`, {
          headers,
        });
        return { status: answer.status, changed: (await answer.json()) as ChangedUser[] };
      };
      const [first, second] = authen.services.map(({ port }) => port);
      const times = { at: expect.any(Number), untilMs: expect.any(Number) };
      const kim = await authen.join('kim');
      const lea = await authen.join('lea');
      await authen.ask('POST', '/authen/signout', { headers: kim.headers });
      const signedOut = (await ask(first, 0)).changed.at(-1);
      expect(signedOut).toEqual({ id: kim.id, session: 1, ...times });
      // Both long polls start before the deletion.
      const heard = Promise.all([ask(first, signedOut?.at), ask(second, signedOut?.at)]);
      await authen.ask('DELETE', `/users/delete/${lea.id}`, { headers: lea.headers });
      const gone = { id: lea.id, session: null, ...times };
      for (const { changed } of await heard) {
        expect(changed).toEqual([gone]);
        expect(changed[0]?.at).toBeGreaterThan(signedOut?.at ?? Infinity);
      }
      // The feed has only the latest change of each user.
      const kimAgain = await authen.signIn('kim');
      await authen.ask('DELETE', `/users/delete/${kim.id}`, { headers: kimAgain.headers });
      const { changed } = await ask(second, 0);
      expect(changed.filter(({ id }) => id === kim.id)).toEqual([changed.at(-1)]);
      expect((await ask(first, 'x')).status).toBe(400);
      expect((await ask(first, 0, { 'x-holdfast-key': 'guess' })).status).toBe(401);
    });

    it('reports its address on the status route', async () => {
      for (const { port } of authen.services) {
        const answer = await fetch(`http://127.0.0.1:${port}/utilities/status`);
        const message = `The instance of authenService running on 127.0.0.1:${port} is alive!`;
        expect([answer.status, await answer.json()]).toEqual([202, { message }]);
      }
    });

    it('writes no password and no token into its log', async () => {
      await authen.join('jane');
      expect(authen.logged.join('\n')).not.toMatch(/secret of|argon2|eyJ/);
    });
  });
}
